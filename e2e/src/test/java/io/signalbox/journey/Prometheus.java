package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The Prometheus of this machine, scraping one gateway every second. */
record Prometheus(Process process, Client client) implements AutoCloseable {
  static Prometheus start(Path folder, Client gateway, Path rules) throws IOException {
    Path settings =
        Files.writeString(
            folder.resolve("prometheus.yaml"),
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: ['%s']
            scrape_configs:
              - job_name: signalbox
                authorization: {credentials: '%s'}
                static_configs: [{targets: ['%s']}]
            """
                .formatted(rules.toRealPath(), gateway.key(), gateway.gateway().getAuthority()));
    String address = "127.0.0.1:" + Ports.free();
    Process process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + settings,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
    return new Prometheus(process, new Client(URI.create("http://" + address), ""));
  }

  /** Its answer to the query; nothing while it is starting. */
  JsonNode ask(String query) throws InterruptedException {
    try {
      return client
          .get("/api/v1/query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8))
          .json();
    } catch (IOException starting) {
      return Json.object();
    }
  }

  /** Waits until the query gives some series. */
  void shows(String query) throws Exception {
    Eventually.get(query, () -> ask(query), it -> !it.at("/data/result").isEmpty());
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
