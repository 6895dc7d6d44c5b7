package io.signalbox.bench.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.LastRelease;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.protocol.Json;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The short forms of {@code ./signalbox bench partitions}. */
@Tag("long")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class PartitionsJourney {
  @Test
  void partitionsKillsAndPausesCauseNoLossOrUnnoticedDuplicate() throws Exception {
    JsonNode report = run("--seconds 180 --callers 4 --seed 7");
    assertThat(report.path("kills").asInt()).isPositive();
  }

  /**
   * The property {@code signalbox.rollback.from} names another commit, or a built checkout. If both
   * builds have the same format level, the request to finalize must succeed and changes nothing.
   */
  @Test
  void anUpgradeCanBeRolledBackRepeatedAndFinalizedUnderTraffic() throws Exception {
    String release = LastRelease.orProperty("signalbox.rollback.from");
    JsonNode stages =
        run("--rollback --discovery --minutes 0 --callers 4 --seed 7 --from", release)
            .path("faultsByKind");
    assertThat(stages.path("upgrade").asInt()).isEqualTo(6);
    assertThat(stages.path("rollback").asInt()).isEqualTo(3);
    assertThat(stages.path("finalize").asInt()).isEqualTo(1);
  }

  private static JsonNode run(String options, String... values) throws Exception {
    String probe = "unshare --mount --net --pid --fork ip link set lo up";
    assumeTrue(
        new ProcessBuilder("sh", "-c", probe).start().waitFor() == 0,
        "The nodes' networks need ip, and root with CAP_SYS_ADMIN and CAP_NET_ADMIN.");
    PartitionsBench bench = new PartitionsBench();
    List<String> arguments = new ArrayList<>(List.of(("--json " + options).split(" ")));
    arguments.addAll(List.of(values));
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream console = System.out;
    System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
    int code;
    try {
      code = bench.run(BenchmarkOptions.parse(arguments, bench.options(), bench.flags()));
    } finally {
      System.setOut(console);
    }
    String report = output.toString(StandardCharsets.UTF_8);
    assertThat(code).as(report).isZero();
    return Json.MAPPER.readTree(report.lines().toList().getLast());
  }
}
