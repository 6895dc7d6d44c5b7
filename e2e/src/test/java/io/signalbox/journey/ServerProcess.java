package io.signalbox.journey;

import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs a server as a separate process, as the launcher does, so that a test can kill it. */
final class ServerProcess implements AutoCloseable {
  private final Process process;
  private final Path data;
  private final BufferedReader output;

  private ServerProcess(Process process, Path data) {
    this.process = process;
    this.data = data;
    this.output = process.inputReader(StandardCharsets.UTF_8);
  }

  /** Starts a server without a cluster, with the same ask timeout as a {@link LiveGateway}. */
  static ServerProcess startAlone(Path data, TestDatabase database) throws IOException {
    return start(
        data,
        Map.of("SIGNALBOX_HTTP_ASK_TIMEOUT", LiveGateway.ASK_TIMEOUT),
        "--port",
        "0",
        "--db-url",
        LiveGateway.address(database));
  }

  static ServerProcess start(Path data, String... arguments) throws IOException {
    return start(data, Map.of(), arguments);
  }

  /**
   * @param environment beside that of this JVM
   */
  static ServerProcess start(Path data, Map<String, String> environment, String... arguments)
      throws IOException {
    List<String> command = new ArrayList<>(ChildJvm.command("io.signalbox.boot.Main", 384));
    command.addAll(List.of("--data", data.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);
    builder.redirectError(ProcessBuilder.Redirect.appendTo(data.resolve("errors").toFile()));
    return new ServerProcess(builder.start(), data);
  }

  /** Waits until it is ready; answers with its administrator. */
  Client ready() throws Exception {
    return new Client(address(), LiveGateway.key(data));
  }

  /** Waits until it is ready; answers with where it listens. */
  URI address() throws IOException {
    String line = output.readLine();
    if (line == null || !line.startsWith("ready ")) {
      throw new IOException("said: " + line + "\n" + Files.readString(data.resolve("errors")));
    }
    return URI.create(line.substring("ready ".length()));
  }

  /** Sends a signal by its name, such as {@code STOP}. */
  void signal(String name) throws IOException, InterruptedException {
    new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
  }

  /** Waits until it ends by itself; answers with its exit code. */
  int ended() throws InterruptedException {
    if (!process.waitFor(TestTime.scale(60), TimeUnit.SECONDS)) {
      throw new AssertionError("the process goes on");
    }
    return process.exitValue();
  }

  /** SIGKILL. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() throws IOException {
    process.destroy();
    try {
      if (!process.waitFor(TestTime.scale(60), TimeUnit.SECONDS)) {
        kill();
      }
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while a server was stopping");
    }
  }
}
