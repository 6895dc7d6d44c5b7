package io.signalbox.bench.model;

import io.signalbox.bench.kit.Command;
import io.signalbox.bench.kit.Wire;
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
record Proxy(Process process, Caller caller) implements AutoCloseable {
  private static final Path BENCH = Path.of(System.getProperty("signalbox.home", "."), "bench");
  private static final Duration INSTALL = Duration.ofMinutes(10);

  static Proxy start(String name, String model, Path scratch)
      throws IOException, InterruptedException {
    Path own = BENCH.resolve("peers").resolve(name).toAbsolutePath();
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    ProcessBuilder builder =
        new ProcessBuilder(
                name.equals("litellm") ? liteLlm(own, model, port, scratch) : portkey(own, port))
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
    Proxy proxy =
        new Proxy(
            builder.start(),
            new Caller(
                URI.create("http://127.0.0.1:" + port),
                "Authorization: Bearer "
                    + key
                    + "\r\nx-portkey-provider: openai\r\nx-portkey-custom-host: "
                    + model
                    + "\r\n"));
    Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(proxy::close));
    for (int tries = 1; ; tries++) {
      try (Wire wire = Wire.open(proxy.caller.address(), proxy.caller.headers())) {
        proxy.caller.ask(wire);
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

  private static List<String> liteLlm(Path own, String model, int port, Path scratch)
      throws IOException, InterruptedException {
    Path python =
        Path.of(
            Command.run(
                    BENCH,
                    INSTALL,
                    Map.of(),
                    List.of("python3", "frameworks/packages.py", own.toString()))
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

  private static List<String> portkey(Path own, int port) throws IOException, InterruptedException {
    Command.run(
        own,
        INSTALL,
        Map.of(),
        List.of("npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"));
    return List.of("node", own.resolve("start.mjs").toString(), "--headless", "--port=" + port);
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
