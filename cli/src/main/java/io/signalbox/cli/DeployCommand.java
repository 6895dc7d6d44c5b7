package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/**
 * The {@code deploy} command, which deploys definition files. It infers the kind of each definition
 * from the file's content.
 */
@CommandLine.Command(
    name = "deploy",
    description = "Deploy workflows (YAML or JSON), agents, crews, knowledge and tools (JSON).")
final class DeployCommand extends ServerCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "The definition files. Use - for standard input.")
  private List<String> files = List.of();

  @Override
  int execute(GatewayClient client) throws CliException {
    ArrayNode results = JsonNodeFactory.instance.arrayNode();
    Optional<CliException> firstFailure = Optional.empty();
    for (String file : files) {
      JsonNode deployed;
      try {
        deployed = deploy(client, InputReader.readFile(file), file);
      } catch (CliException failure) {
        if (files.size() == 1 || failure.status() == 0 || failure.status() == 401) {
          throw failure;
        }
        Main.printError(failure.inFile(file));
        firstFailure = firstFailure.or(() -> Optional.of(failure));
        continue;
      }
      results.add(deployed);
      if (!isJsonOutput()) {
        out.println(AnsiStyle.GREEN.apply("deployed"), " ", summary(deployed));
        for (JsonNode warning : deployed.path("warnings")) {
          out.println(
              AnsiStyle.YELLOW.apply("warning"),
              " ",
              warning.path("pointer").asText(),
              ": ",
              warning.path("message").asText());
        }
      }
    }
    if (isJsonOutput()) {
      printJson(files.size() == 1 ? results.get(0) : results);
    }
    return firstFailure.isPresent() ? 1 : 0;
  }

  /** Sends one definition to the endpoint for its kind. */
  static JsonNode deploy(GatewayClient client, String text, String file) throws CliException {
    if (!text.stripLeading().startsWith("{")) {
      return client.post("/v1/workflows", "application/yaml", text);
    }
    JsonNode body = CliJson.parse(text, file);
    if (body.has("document")) {
      return client.post("/v1/workflows", body);
    }
    String name = body.path("name").asText();
    if (body.has("model")) {
      return client.put("/v1/agents/" + name, body);
    }
    if (body.has("members")) {
      return client.put("/v1/crews/" + name, body);
    }
    if (body.has("folders") || body.has("urls")) {
      return client.put("/v1/knowledge/" + name, body);
    }
    if (body.has("kind")) {
      return client.put("/v1/tools/" + name, body);
    }
    throw CliException.local(
        file
            + " is neither a workflow (field \"document\"), an agent (\"model\"), a crew"
            + " (\"members\"), a knowledge base (\"folders\" or \"urls\") nor a tool (\"kind\").",
        "See the examples/ directory for sample definitions.");
  }

  private static List<StyledText> summary(JsonNode deployed) {
    ObjectNode definition = (ObjectNode) deployed;
    String namespace = definition.path("namespace").asText("");
    String name = (namespace.isEmpty() ? "" : namespace + "/") + definition.path("name").asText();
    return List.of(
        StyledText.plain(name + " " + definition.path("version").asText() + "  "),
        AnsiStyle.DIM.apply(definition.path("digest").asText()),
        StyledText.plain(latestVersionNote(definition)));
  }

  /**
   * Names the version that runs use by default, because redeploying an older version does not make
   * it the default again.
   */
  private static String latestVersionNote(JsonNode deployed) {
    String latest = deployed.path("latest").asText("");
    return latest.isEmpty()
        ? ""
        : latest.equals(deployed.path("version").asText())
            ? "  used by runs that specify no version"
            : "  runs that specify no version use " + latest;
  }
}
