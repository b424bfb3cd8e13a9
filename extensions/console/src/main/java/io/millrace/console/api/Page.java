package io.millrace.console.api;

import io.millrace.console.http.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A part of a list. Routes cut the page first, and ask the cluster about its items only, unless the
 * order depends on the answers.
 *
 * @param page counts from 1
 * @param warnings why items may be missing
 */
record Page<T>(List<T> items, int total, int page, int pageSize, List<String> warnings) {
  private static final int DEFAULT_SIZE = 50;
  private static final int MAX_SIZE = 500;

  /** The requested page, or the last one if the list has become shorter. */
  static <T> Page<T> of(Request request, List<T> all) {
    int size = request.intQuery("pageSize", DEFAULT_SIZE, 1, MAX_SIZE);
    int last = Math.max(0, all.size() - 1) / size + 1;
    int page = Math.min(last, request.intQuery("page", 1, 1, Integer.MAX_VALUE));
    return new Page<>(
        all.subList((page - 1) * size, Math.min(all.size(), page * size)),
        all.size(),
        page,
        size,
        List.of());
  }

  /** A page of the {@link #matching} items. */
  static <T> Page<T> search(Request request, Stream<T> all, Function<T, String> name) {
    return of(request, matching(request, all, name));
  }

  /** The items whose name contains the parameter {@code search}, ignoring case. */
  static <T> List<T> matching(Request request, Stream<T> all, Function<T, String> name) {
    String text = request.query("search").orElse("").toLowerCase(Locale.ROOT);
    return all.filter(
            item -> text.isEmpty() || name.apply(item).toLowerCase(Locale.ROOT).contains(text))
        .toList();
  }

  /** A page of the rows that {@code describe} gets from the cluster. */
  static <T, R> Page<R> described(
      Request request, List<T> all, Function<List<T>, List<R>> describe, SortOrder<R> order) {
    if (order.isGiven()) {
      return of(request, order.apply(inBatches(request, all, describe)));
    }
    Page<T> page = of(request, all);
    return page.withItems(describe.apply(page.items()));
  }

  /** Describes a whole list, but holds no more details in memory than the largest page needs. */
  static <T, R> List<R> inBatches(
      Request request, List<T> all, Function<List<T>, List<R>> describe) {
    List<R> rows = new ArrayList<>();
    for (int from = 0; from < all.size() && !request.isCancelled(); from += MAX_SIZE) {
      rows.addAll(describe.apply(all.subList(from, Math.min(all.size(), from + MAX_SIZE))));
    }
    return rows;
  }

  <R> Page<R> map(Function<T, R> row) {
    return withItems(items.stream().map(row).toList());
  }

  <R> Page<R> withItems(List<R> rows) {
    return new Page<>(rows, total, page, pageSize, warnings);
  }

  Page<T> warnIf(boolean incomplete, String warning) {
    return incomplete
        ? new Page<>(
            items,
            total,
            page,
            pageSize,
            Stream.concat(warnings.stream(), Stream.of(warning)).toList())
        : this;
  }
}
