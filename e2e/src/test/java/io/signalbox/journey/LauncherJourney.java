package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The launcher, used as by somebody who has unpacked a distribution and tries it. */
class LauncherJourney {
  /** Says that it is ready, and ends when it is told to. */
  private static final String STAND_IN =
      """
      #!/bin/sh
      trap 'kill $!; exit' TERM
      echo ready http://127.0.0.1:7420
      sleep 60 &
      wait
      """;

  private Path folder = Path.of("");

  private record Said(int code, String text) {}

  @BeforeEach
  void unpack() throws IOException {
    folder = TestDistribution.create("launcher");
  }

  @AfterEach
  void clear() throws Exception {
    launch("stop"); // where the test did not come so far
    Folder.delete(folder);
  }

  @Test
  void aServerIsStartedLookedAtAndStopped() throws Exception {
    Said started = launch("start", "--port", "0");
    assertThat(started.text()).containsPattern("(?m)^ready http://127\\.0\\.0\\.1:\\d+$");
    assertThat(started.code()).isZero();
    Said status = launch("status");
    assertThat(status.code()).as(status.text()).isZero();
    Said again = launch("start");
    assertThat(again.code()).isZero();
    assertThat(again.text()).contains("already running");

    Said stopped = launch("stop");
    assertThat(stopped.code()).as(stopped.text()).isZero();
    assertThat(launch("stop").text()).contains("no server runs");
  }

  @Test
  void aNodeThatWasStoppedIsBroughtBackAndTheOthersAreLeftAlone() throws Exception {
    Files.delete(folder.resolve("runtime"));
    Path java = Files.createDirectories(folder.resolve("runtime/bin")).resolve("java");
    assertThat(Files.writeString(java, STAND_IN).toFile().setExecutable(true)).isTrue();
    String[] three = {"start", "--nodes", "3", "--db-url", "postgresql://db/signalbox"};
    assertThat(launch(three).text()).contains("node 1: ready", "node 2: ready", "node 3: ready");

    for (String node : List.of("1", "2")) {
      assertThat(launch("stop", "--node", node).code()).isZero();
      assertThat(launch("start", "--nodes", "3").text())
          .as("with another database")
          .contains("other options");
      Said again = launch(three);
      assertThat(again.text())
          .contains("node " + node + ": ready", "node 3 is already running")
          .containsPattern("(?m)^ready http://127\\.0\\.0\\.1:7420$");
    }

    Path database = Files.createDirectories(folder.resolve("data/pg/data"));
    Files.writeString(
        database.resolve("postmaster.pid"), ProcessHandle.current().pid() + "\n" + database);
    assertThat(launch("stop", "--node", "1").text()).contains("embedded database");
    assertThat(launch("stop").text().lines()).as("all that were started").hasSize(3);
  }

  private Said launch(String... words) throws Exception {
    List<String> line = new ArrayList<>(List.of("sh", folder.resolve("signalbox").toString()));
    line.addAll(List.of(words));
    ProcessBuilder launcher = new ProcessBuilder(line).redirectErrorStream(true);
    launcher.environment().keySet().removeIf(name -> name.startsWith("SIGNALBOX_"));
    launcher.environment().put("SIGNALBOX_DATA", folder.resolve("data").toString());
    Process process = launcher.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Said(process.waitFor(), text);
  }
}
