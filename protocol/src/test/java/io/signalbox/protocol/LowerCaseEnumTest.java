package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.approval.NotificationChannel;
import io.signalbox.protocol.blob.StorageJson;
import io.signalbox.protocol.run.RunStatus;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LowerCaseEnumTest {
  record Sample(RunStatus status, NotificationChannel.Kind kind, Map<RunStatus, Integer> counts) {}

  @Test
  void valuesAndKeysAreWrittenAndReadInLowerCase() throws Exception {
    var sample =
        new Sample(RunStatus.RUNNING, NotificationChannel.Kind.SLACK, Map.of(RunStatus.FAULTED, 1));
    String json = "{\"status\":\"running\",\"kind\":\"slack\",\"counts\":{\"faulted\":1}}";
    for (var mapper : List.of(Json.MAPPER, StorageJson.MAPPER)) {
      assertThat(mapper.readTree(mapper.writeValueAsString(sample)))
          .isEqualTo(mapper.readTree(json));
      assertThat(mapper.readValue(json, Sample.class)).isEqualTo(sample);
    }
  }
}
