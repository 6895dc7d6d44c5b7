package io.signalbox.cli.demo;

import io.signalbox.cli.CliException;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.cli.GatewayClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The demo's server process, which can be killed and restarted with the same data directory and
 * port.
 */
final class DemoServer {
  private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(2);

  private final DemoWorkspace workspace;
  private final int port;
  private final Optional<String> databaseUrl;
  private final URI sandboxUrl;
  private final DemoConsole console;
  private Optional<DemoProcess> process = Optional.empty();

  DemoServer(
      DemoWorkspace workspace,
      int port,
      Optional<String> databaseUrl,
      URI sandboxUrl,
      DemoConsole console)
      throws CliException {
    this.workspace = workspace;
    this.port = port == 0 ? findFreePort() : port;
    this.databaseUrl = databaseUrl;
    this.sandboxUrl = sandboxUrl;
    this.console = console;
  }

  URI url() {
    return URI.create("http://127.0.0.1:" + port);
  }

  void start() throws CliException {
    Path home = ConnectionOptions.home();
    Path example = home.resolve("examples/compliance");
    List<String> command = new ArrayList<>();
    command.addAll(List.of(home.resolve("signalbox").toString(), "start", "--foreground"));
    command.addAll(
        List.of("--port", Integer.toString(port), "--data", workspace.dataDirectory().toString()));
    command.addAll(List.of("--config", example.resolve("sandbox.conf").toString()));
    databaseUrl.ifPresent(url -> command.addAll(List.of("--db-url", url)));
    Map<String, String> environment =
        Map.of("SANDBOX_URL", sandboxUrl.toString(), "COMPLIANCE_EXAMPLE", example.toString());
    DemoProcess started =
        DemoProcess.start("server", workspace.outputFile("server"), environment, command);
    process = Optional.of(started);
    started.awaitLine("ready ", STARTUP_TIMEOUT);
  }

  void kill() {
    process.ifPresent(
        it -> {
          it.kill();
          console.crash("Sent SIGKILL to the server (process " + it.pid() + "). It starts again.");
        });
    process = Optional.empty();
  }

  void stop() {
    process.ifPresent(DemoProcess::stop);
    process = Optional.empty();
    workspace.stopDatabase();
  }

  GatewayClient newClient(String key) {
    return new GatewayClient(url(), Optional.of(key));
  }

  private static int findFreePort() throws CliException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw CliException.local(
          "No free port was found: " + e.getMessage(), "Specify a port with --port.");
    }
  }
}
