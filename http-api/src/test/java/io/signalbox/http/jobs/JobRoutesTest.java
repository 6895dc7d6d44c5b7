package io.signalbox.http.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class JobRoutesTest {
  private static ReplayOptions read(String field, Object value, boolean areAllNodesUpgraded) {
    return JobRoutes.readOptions(
        JsonFieldReader.of(Json.tree(Map.of(field, value))), areAllNodesUpgraded);
  }

  @Test
  void onlyTheOptionsThatAnOlderNodeIgnoresWaitForTheUpgrade() {
    assertThatThrownBy(() -> read("text", "review", false))
        .hasMessageContaining("Finish the upgrade");
    assertThatThrownBy(() -> read("exclude", List.of("pay:/id"), false))
        .hasMessageContaining("Finish the upgrade");
    assertThat(read("model", "recorded", false).model()).isEqualTo("recorded");
    assertThat(read("text", "review", true).reviewsTexts()).isTrue();
  }
}
