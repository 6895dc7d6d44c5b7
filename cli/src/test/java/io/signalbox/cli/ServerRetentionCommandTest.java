package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class ServerRetentionCommandTest {
  @Test
  void theGrowthIsShownOnceTheServerKnowsIt() {
    ObjectNode database =
        CliJson.object().put("sizeBytes", 16_700_000).put("growthSince", "2027-01-01T00:00:00Z");
    assertThat(ServerRetentionCommand.describeSize(database))
        .isEqualTo("The database holds 16.7 MB. Its daily growth is not known in the first hour.");
    database.put("growthBytesPerDay", 1_200_000_000);
    assertThat(ServerRetentionCommand.describeSize(database)).contains("has grown by 1.2 GB a day");
  }

  @Test
  void equalTimesShareASentence() {
    ObjectNode retention = CliJson.object().put("chosen", "P90D");
    ObjectNode keep = retention.putObject("keep").put("completed", "P90D").put("faulted", "P1D");
    keep.put("cancelled", "P90D").put("idleSessions", "P90D");
    assertThat(ServerRetentionCommand.describeTimes(retention, "are"))
        .containsExactly(
            "These are kept for 90 days: runs and model calls (completed, cancelled), idle named sessions.",
            "These are kept for 1 day, as the settings say: runs and model calls (faulted).");
  }
}
