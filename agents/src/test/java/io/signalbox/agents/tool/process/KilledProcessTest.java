package io.signalbox.agents.tool.process;

import static io.signalbox.agents.tool.process.ProcessExecutorTest.ALL;
import static io.signalbox.agents.tool.process.ProcessExecutorTest.failure;
import static io.signalbox.agents.tool.process.ProcessExecutorTest.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.run.Outcome;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a killed process leaves nothing behind and has an unknown outcome. */
class KilledProcessTest {
  @TempDir Path folder;

  private Outcome run(String overrides, String with) {
    return run(overrides, with, Duration.ofSeconds(30));
  }

  private Outcome run(String overrides, String with, Duration time) {
    return ProcessExecutorTest.run(folder, overrides, with, time);
  }

  @Test
  void aTimeoutKillsTheWholeProcessTree() throws IOException {
    Path pid = Files.createTempFile("pid", ".txt");
    String with =
        "{\"process\":\"shell\",\"command\":\"sleep 300 & echo $! > %s; sleep 300\"}"
            .formatted(pid);
    assertThat(failure(run(ALL, with, Duration.ofSeconds(2))))
        .startsWith("unknown Optional[timeout 408]");
    gone(pid);
  }

  @Test
  void orphanedChildProcessesAreKilledToo() throws IOException {
    Path pid = Files.createTempFile("pid", ".txt");
    String with =
        "{\"process\":\"shell\",\"command\":\"sleep 300 & echo $! > %s; echo done\"}"
            .formatted(pid);
    assertThat(result(run(ALL, with)).asText()).isEqualTo("done");
    gone(pid);
  }

  private static void gone(Path file) throws IOException {
    long pid = Long.parseLong(Files.readString(file).strip());
    Files.delete(file);
    Optional<ProcessHandle> left =
        ProcessHandle.of(pid)
            .filter(ProcessHandle::isAlive)
            // one that nobody waits for stays as a zombie, which runs nothing
            .filter(it -> it.info().commandLine().isPresent());
    assertThat(left).isEmpty();
  }

  @Test
  void aProcessWithTooMuchOutputIsKilled() {
    assertThat(
            failure(
                run(ALL + ", limits.output = 1000", "{\"process\":\"shell\",\"command\":\"yes\"}")))
        .startsWith("unknown Optional[runtime 500]")
        .contains("it produced too much output");
  }

  @Test
  void aProcessThatIsStoppedWithTheGatewayHasAnUnknownOutcome() throws Exception {
    Path begun = folder.resolve("begun");
    String with = "{\"process\":\"shell\",\"command\":\"touch %s; sleep 300\"}".formatted(begun);
    CompletableFuture<Outcome> heard = new CompletableFuture<>();
    Thread call = Thread.ofVirtual().start(() -> heard.complete(run(ALL, with)));
    while (!Files.exists(begun)) {
      Thread.onSpinWait();
    }
    call.interrupt();
    assertThat(failure(heard.get(TestTime.scale(30), TimeUnit.SECONDS)))
        .startsWith("unknown Optional[communication 503]");
  }
}
