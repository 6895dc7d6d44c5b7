package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.deploy.NpmPackages;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs the npm libraries of Slack, GitHub and Standard Webhooks to check that they agree with the
 * gateway.
 */
final class ReferenceLibraries {
  private static final Path FOLDER = Path.of("src/test/counterparts").toAbsolutePath();

  private ReferenceLibraries() {}

  /** What the counterpart answers to the order. */
  static JsonNode ask(ObjectNode order) throws Exception {
    NpmPackages.install(FOLDER);
    return Json.MAPPER.readTree(run(List.of("node", "counterparts.mjs"), order.toString()).strip());
  }

  private static String run(List<String> command, String input) throws Exception {
    Process process =
        new ProcessBuilder(command)
            .directory(FOLDER.toFile())
            .redirectErrorStream(false)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    }
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (!process.waitFor(TestTime.scale(120), TimeUnit.SECONDS) || process.exitValue() != 0) {
      throw new IOException(command + " failed: " + said);
    }
    return said;
  }
}
