package io.millrace.metadata.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.kv.proto.KvDelta;
import io.millrace.metadata.kv.proto.KvEntry;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class KvHistoryTest {
  @Test
  void manySmallKeys_countWithTheirObjects() {
    KvHistory history = new KvHistory(10_000);
    var puts = Collections.nCopies(1_000, KvEntry.newBuilder().setKey("/k").build());
    long revisions = KvHistory.MAX_BYTES / (100L * puts.size());

    for (long revision = 1; revision <= revisions; revision++) {
      history.add(KvDelta.newBuilder().setRevision(revision).addAllPuts(puts).build());
    }

    assertThat(history.after(0)).isNull();
    assertThat(history.after(revisions / 2)).isNotNull();
  }
}
