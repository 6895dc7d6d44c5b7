package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.ExternalCommand;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Another proxy in front of the same model, run as one process with default settings and without a
 * database or logs.
 */
record ComparisonProxy(Process process, ChatCompletionCaller caller) implements AutoCloseable {
  private static final Path BENCH = Path.of(System.getProperty("signalbox.home", "."), "bench");
  private static final Duration INSTALL_TIMEOUT = Duration.ofMinutes(10);

  static ComparisonProxy start(String name, String model, Path scratch)
      throws IOException, InterruptedException {
    Path directory = BENCH.resolve("peers").resolve(name).toAbsolutePath();
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    ProcessBuilder builder =
        new ProcessBuilder(
                name.equals("litellm")
                    ? liteLlmCommand(directory, model, port, scratch)
                    : portkeyCommand(directory, port))
            .directory(scratch.toFile())
            .redirectErrorStream(true)
            .redirectOutput(scratch.resolve(name + ".log").toFile());
    builder
        .environment()
        .putAll(
            Map.of(
                "NODE_ENV",
                "production",
                "LITELLM_MODE",
                "PRODUCTION",
                "LITELLM_LOG",
                "ERROR",
                "LITELLM_LOCAL_MODEL_COST_MAP",
                "True"));
    String key = "sk-" + UUID.randomUUID();
    builder.environment().put("LITELLM_MASTER_KEY", key);
    ComparisonProxy proxy =
        new ComparisonProxy(
            builder.start(),
            new ChatCompletionCaller(
                URI.create("http://127.0.0.1:" + port),
                "Authorization: Bearer "
                    + key
                    + "\r\nx-portkey-provider: openai\r\nx-portkey-custom-host: "
                    + model
                    + "\r\n"));
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(proxy::close));
    for (int tries = 1; ; tries++) {
      try (BenchHttpConnection connection =
          BenchHttpConnection.open(proxy.caller.address(), proxy.caller.headers())) {
        proxy.caller.call(connection);
        return proxy;
      } catch (IOException e) {
        if (tries == 120 || !proxy.process.isAlive()) {
          proxy.close();
          throw new IOException(
              name + " did not respond: " + Files.readString(scratch.resolve(name + ".log")), e);
        }
        Thread.sleep(1000);
      }
    }
  }

  private static List<String> liteLlmCommand(Path directory, String model, int port, Path scratch)
      throws IOException, InterruptedException {
    Path python =
        Path.of(
            ExternalCommand.run(
                    BENCH,
                    INSTALL_TIMEOUT,
                    Map.of(),
                    List.of("python3", "frameworks/packages.py", directory.toString()))
                .strip());
    Path config =
        Files.writeString(
            scratch.resolve("litellm.yaml"),
            "model_list: [{model_name: m, litellm_params: {model: openai/gpt-4o, api_key: none,"
                + " api_base: '"
                + model
                + "'}}]");
    return List.of(
        python.resolveSibling("litellm").toString(),
        "--host",
        "127.0.0.1",
        "--port",
        Integer.toString(port),
        "--config",
        config.toString());
  }

  private static List<String> portkeyCommand(Path directory, int port)
      throws IOException, InterruptedException {
    ExternalCommand.run(
        directory,
        INSTALL_TIMEOUT,
        Map.of(),
        List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"));
    return List.of(
        "node", directory.resolve("start.mjs").toString(), "--headless", "--port=" + port);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
