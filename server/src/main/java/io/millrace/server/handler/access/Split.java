package io.millrace.server.handler.access;

import io.millrace.metadata.request.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a request, such as topics, divided by permission.
 *
 * @param allowed what goes to the handler
 * @param refused the entries of the response for the rest
 */
record Split<T, A>(List<T> allowed, List<A> refused) {
  /** Null if the entry is allowed, otherwise the refusal. */
  interface Check<T> {
    @Nullable Result of(T entry);
  }

  static <T, A> Split<T, A> of(List<T> entries, Check<T> check, BiFunction<T, Result, A> answer) {
    Split<T, A> split = new Split<>(new ArrayList<>(), new ArrayList<>());
    for (T entry : entries) {
      Result refusal = check.of(entry);
      if (refusal == null) {
        split.allowed.add(entry);
      } else {
        split.refused.add(answer.apply(entry, refusal));
      }
    }
    return split;
  }

  /** The handler's answers, and then the refusals. */
  List<A> after(List<A> answered) {
    return Stream.concat(answered.stream(), refused.stream()).toList();
  }

  /** An answer for each entry. */
  static <T, A> List<A> each(List<T> entries, Function<T, A> answer) {
    return entries.stream().map(answer).toList();
  }
}
