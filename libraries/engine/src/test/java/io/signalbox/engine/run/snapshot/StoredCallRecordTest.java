package io.signalbox.engine.run.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.state.CallRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Release 0.7 wrote these records, and reads this release's snapshots after a rollback. */
final class StoredCallRecordTest {
  @Test
  void eachOriginIsReadFromItsReleasedFormAndWrittenBackUnchanged() throws IOException {
    var mapper = SnapshotJson.MAPPER;
    try (InputStream file = getClass().getResourceAsStream("call-records.json")) {
      JsonNode released = mapper.readTree(file);
      List<CallRecord> calls = mapper.readerForListOf(CallRecord.class).readValue(released);

      assertThat(calls)
          .map(it -> it.origin().getClass().getSimpleName())
          .containsExactly("Task", "Agent", "Plan", "InheritedTask", "InheritedAgent", "Children");
      assertThat(mapper.readTree(mapper.writeValueAsBytes(calls))).isEqualTo(released);
    }
  }
}
