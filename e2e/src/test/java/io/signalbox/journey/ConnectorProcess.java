package io.signalbox.journey;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a connector as a separate process, as the launcher does. */
final class ConnectorProcess implements AutoCloseable {
  private final Process process;
  private final Path errors;
  private final BufferedReader output;

  private ConnectorProcess(Process process, Path errors) {
    this.process = process;
    this.errors = errors;
    this.output = process.inputReader(StandardCharsets.UTF_8);
  }

  /**
   * Starts it.
   *
   * @param settings in HOCON
   */
  static ConnectorProcess start(
      Path folder,
      RevokingCertificateAuthority.Issued identity,
      RevokingCertificateAuthority trusted,
      String settings,
      String... gateways)
      throws IOException {
    return start(List.of(), folder, identity, trusted, settings, gateways);
  }

  /**
   * The same by way of another program.
   *
   * @param by such as {@code ip netns exec NAME}
   */
  static ConnectorProcess start(
      List<String> by,
      Path folder,
      RevokingCertificateAuthority.Issued identity,
      RevokingCertificateAuthority trusted,
      String settings,
      String... gateways)
      throws IOException {
    Path file = Files.writeString(Files.createTempFile(folder, "connector", ".conf"), settings);
    List<String> line = new ArrayList<>(by);
    line.addAll(ChildJvm.command("io.signalbox.boot.connector.ConnectorMain", 256));
    line.addAll(
        List.of(
            "--config",
            file.toString(),
            "--certificate",
            identity.certificate().toString(),
            "--key",
            identity.key().toString(),
            "--authorities",
            trusted.certificate().toString()));
    for (String gateway : gateways) {
      line.addAll(List.of("--gateway", gateway));
    }
    Path errors = Files.createTempFile(folder, "connector", ".err");
    return new ConnectorProcess(
        new ProcessBuilder(line).redirectError(errors.toFile()).start(), errors);
  }

  /** Waits until it is connected; answers with the line that says so. */
  String connected() throws IOException {
    String line = output.readLine();
    if (line == null || !line.startsWith("connected ")) {
      throw new IOException("said: " + line + "\n" + log());
    }
    return line;
  }

  String log() throws IOException {
    return Files.readString(errors);
  }

  /** SIGKILL. */
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().completeOnTimeout(process, 40, TimeUnit.SECONDS).join();
    process.destroyForcibly();
  }
}
