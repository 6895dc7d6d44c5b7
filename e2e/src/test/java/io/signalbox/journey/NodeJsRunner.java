package io.signalbox.journey;

import io.signalbox.boot.deploy.NpmPackages;
import io.signalbox.testing.TestTime;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs the MCP servers and the conformance suite with the installed Node.js. */
final class NodeJsRunner {
  private static final Path HOME = Path.of("src/test/mcp").toAbsolutePath();
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofMinutes(5));

  private NodeJsRunner() {}

  /** What a program said, and how it ended. */
  record Ended(int code, String output) {}

  /** A server on this machine, by the port it printed first. */
  record Server(Process process, int port) implements AutoCloseable {
    @Override
    public void close() {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  /** Returns the folder of the scripts, with their packages installed. */
  static Path installed() throws IOException, InterruptedException {
    return NpmPackages.install(HOME);
  }

  /** Returns the absolute path of Node.js, with the packages installed. */
  static String program() throws IOException, InterruptedException {
    installed();
    return end(new ProcessBuilder("node", "-p", "process.execPath"), TIMEOUT).output().strip();
  }

  /** A package's own program. */
  static String of(String path) throws IOException, InterruptedException {
    return installed().resolve("node_modules").resolve(path).toString();
  }

  static Ended run(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(program()));
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().putAll(environment);
    return end(builder, TIMEOUT);
  }

  /** A program that runs on; what it says is dropped. */
  static Process started(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(program()));
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line).directory(installed().toFile());
    builder.environment().putAll(environment);
    return builder
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  static Server serve(Map<String, String> environment, String... arguments)
      throws IOException, InterruptedException {
    List<String> line = new ArrayList<>(List.of(program()));
    line.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(line).directory(installed().toFile());
    builder.environment().putAll(environment);
    builder.redirectError(ProcessBuilder.Redirect.appendTo(new File("target/mcp-servers.err")));
    Process process = builder.start();
    BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
    String first = out.readLine();
    if (first == null) {
      throw new IOException("the server did not start: " + String.join(" ", line));
    }
    return new Server(process, Integer.parseInt(first.strip()));
  }

  private static Ended end(ProcessBuilder builder, Duration timeout)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile("node", ".out");
    Process process =
        builder
            .directory(HOME.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
      throw new IOException("did not end in time: " + Files.readString(output));
    }
    String said = Files.readString(output);
    Files.delete(output);
    return new Ended(process.exitValue(), said);
  }
}
