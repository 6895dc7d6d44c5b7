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
final class Deploy extends Command {
  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "The definition files. Use - for standard input.")
  private List<String> files = List.of();

  @Override
  int carryOut(Gateway gateway) throws Trouble {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    Optional<Trouble> first = Optional.empty();
    for (String file : files) {
      JsonNode kept;
      try {
        kept = deploy(gateway, Input.file(file), file);
      } catch (Trouble trouble) {
        if (files.size() == 1 || trouble.status() == 0 || trouble.status() == 401) {
          throw trouble;
        }
        Main.tell(trouble.in(file));
        first = first.or(() -> Optional.of(trouble));
        continue;
      }
      all.add(kept);
      if (!forMachines()) {
        out.println(Ink.GREEN.on("deployed") + " " + line(kept));
      }
    }
    if (forMachines()) {
      show(files.size() == 1 ? all.get(0) : all);
    }
    return first.isPresent() ? 1 : 0;
  }

  /** Sends one definition to the endpoint for its kind. */
  static JsonNode deploy(Gateway gateway, String text, String file) throws Trouble {
    if (!text.stripLeading().startsWith("{")) {
      return gateway.post("/v1/workflows", "application/yaml", text);
    }
    JsonNode body = Json.parse(text, file);
    if (body.has("document")) {
      return gateway.post("/v1/workflows", body);
    }
    String name = body.path("name").asText();
    if (body.has("model")) {
      return gateway.put("/v1/agents/" + name, body);
    }
    if (body.has("members")) {
      return gateway.put("/v1/crews/" + name, body);
    }
    if (body.has("folders") || body.has("urls")) {
      return gateway.put("/v1/knowledge/" + name, body);
    }
    if (body.has("kind")) {
      return gateway.put("/v1/tools/" + name, body);
    }
    throw Trouble.here(
        file
            + " is neither a workflow (field \"document\"), an agent (\"model\"), a crew"
            + " (\"members\"), a knowledge base (\"folders\" or \"urls\") nor a tool (\"kind\").",
        "See the examples/ directory for sample definitions.");
  }

  private static String line(JsonNode kept) {
    ObjectNode it = (ObjectNode) kept;
    String namespace = it.path("namespace").asText("");
    return (namespace.isEmpty() ? "" : namespace + "/")
        + it.path("name").asText()
        + " "
        + it.path("version").asText()
        + "  "
        + Ink.DIM.on(it.path("digest").asText())
        + taken(it);
  }

  /**
   * Names the version that runs use by default, because redeploying an older version does not make
   * it the default again.
   */
  private static String taken(JsonNode kept) {
    String latest = kept.path("latest").asText("");
    return latest.isEmpty()
        ? ""
        : latest.equals(kept.path("version").asText())
            ? "  used by runs that specify no version"
            : "  runs that specify no version use " + latest;
  }
}
