package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.StyledText;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/**
 * The {@code deploy} command, which deploys definition files. It infers the kind of each definition
 * from the file's content.
 */
@CommandLine.Command(
    name = "deploy",
    description = {
      "Deploy workflows and other resources from YAML or JSON files.",
      "It also takes plain definitions with a name and responses of the API, and infers their kind. If a file is rejected, the others are still deployed and the exit code is 1."
    })
public final class DeployCommand extends ServerCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "FILE",
      description = "The definition files. Use - for standard input.")
  private List<String> files = List.of();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ArrayNode results = JsonNodeFactory.instance.arrayNode();
    boolean hasFailed = false;
    for (String file : files) {
      try {
        if (files.size() > 1 && ResourceFiles.isWorkflowTest(Path.of(file))) {
          continue;
        }
        new DefinitionDeployer(client, file)
            .deploy(
                InputReader.readFile(file),
                deployed -> {
                  results.add(deployed);
                  print(deployed);
                });
      } catch (CliException failure) {
        if (files.size() == 1 || failure.status() == 0 || failure.status() == 401) {
          throw failure;
        }
        failure.inFile(file).print();
        hasFailed = true;
      }
    }
    if (isJsonOutput()) {
      printJson(files.size() == 1 && results.size() == 1 ? results.get(0) : results);
    }
    return hasFailed ? 1 : 0;
  }

  private void print(JsonNode deployed) {
    if (isJsonOutput()) {
      return;
    }
    out.println(AnsiStyle.GREEN.apply("deployed"), " ", summary(deployed));
    printWarnings(deployed);
  }

  private static List<StyledText> summary(JsonNode deployed) {
    if (deployed.has("action")) {
      return List.of(StyledText.plain(KindAndName.of(deployed).toString()));
    }
    ObjectNode definition = (ObjectNode) deployed;
    String namespace = definition.path("namespace").asText("");
    String name = (namespace.isEmpty() ? "" : namespace + "/") + definition.path("name").asText();
    StyledText title = StyledText.plain(name + " " + definition.path("version").asText() + "  ");
    StyledText digest = AnsiStyle.DIM.apply(definition.path("digest").asText());
    return List.of(title, digest, StyledText.plain(latestVersionNote(definition)));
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
