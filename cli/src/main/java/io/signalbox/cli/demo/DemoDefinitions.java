package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.cli.GatewayClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Loads and deploys the definitions of the compliance example. */
final class DemoDefinitions {
  private static final String DEFAULT_MODEL = "gpt-5-mini";

  private final Path directory = ConnectionOptions.home().resolve("examples/compliance");

  /** Deploys the definitions and returns the name of the agent's model. */
  String deploy(GatewayClient client) throws CliException {
    JsonNode tool = readJson("internal.repository-info.json");
    client.put("/v1/tools/" + tool.path("name").asText(), tool);
    ObjectNode agent = (ObjectNode) readJson("reviewer.json");
    Optional.ofNullable(System.getenv("OPENAI_API_KEY"))
        .filter(key -> !key.isBlank())
        .ifPresent(
            _ -> {
              agent.remove("script");
              agent.put(
                  "model", "openai/" + System.getenv().getOrDefault("OPENAI_MODEL", DEFAULT_MODEL));
            });
    client.put("/v1/agents/" + agent.path("name").asText(), agent);
    client.post("/v1/workflows", "application/yaml", readText("review.yaml"));
    return agent.path("model").asText();
  }

  Path payload() {
    return directory.resolve("pull_request.json");
  }

  private JsonNode readJson(String name) throws CliException {
    return CliJson.parse(readText(name), name);
  }

  private String readText(String name) throws CliException {
    try {
      return Files.readString(directory.resolve(name));
    } catch (IOException e) {
      throw CliException.local(
          "Cannot read " + directory.resolve(name) + ".",
          "Run the demo from a complete checkout of the repository.");
    }
  }
}
