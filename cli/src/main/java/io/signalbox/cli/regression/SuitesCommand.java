package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code suites} command, which lists, changes, exports and imports suites. */
@CommandLine.Command(
    name = "suites",
    description = "List suites, save past work as cases, or export and import them as files.",
    subcommands = {
      SuitesCommand.ListSuitesCommand.class,
      SaveCasesCommand.class,
      SuitesCommand.ShowSuiteCommand.class,
      SuitesCommand.SetChecksCommand.class,
      SuiteRulesCommand.class,
      ReviewEvaluationCommand.class,
      ExportSuiteCommand.class,
      SuitesCommand.ImportSuiteCommand.class,
      SuitesCommand.DeleteSuiteCommand.class,
      SuitesCommand.DeleteEvaluationCommand.class
    })
public final class SuitesCommand extends ServerCommand {
  @Override
  protected int execute(GatewayClient client) throws CliException {
    return list(this, client);
  }

  private static int list(ServerCommand command, GatewayClient client) throws CliException {
    List<JsonNode> suites = client.getAll("/v1/suites");

    TextTable table = new TextTable("NAME", "CASES", "UPDATED", "REQUIRED BY");
    table.rows(suites, "{name}", "{cases}", "{updatedAt:time}", "{requiredBy:list}");
    return command.printItems(
        suites,
        "There are no suites. Create one with `signalbox suites save NAME --job JOB`.",
        table);
  }

  static String path(String suite) {
    return "/v1/suites/" + CliPathEncoder.encode(suite);
  }

  static String cases(int count) {
    return count + (count == 1 ? " case" : " cases");
  }

  @CommandLine.Command(name = "list", description = "List the suites.")
  static final class ListSuitesCommand extends ServerCommand {
    @Override
    protected int execute(GatewayClient client) throws CliException {
      return list(this, client);
    }
  }

  @CommandLine.Command(name = "show", description = "Show the checks and cases of a suite.")
  static final class ShowSuiteCommand extends ServerCommand {
    @Parameters(paramLabel = "SUITE", description = "The suite.")
    private String suite = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode found = client.get(path(suite)).deepCopy();
      List<JsonNode> cases = client.getAll(path(suite) + "/cases?limit=500");
      if (isJsonOutput()) {
        found.putArray("items").addAll(cases);
        printJson(found);
        return 0;
      }
      found.path("checks").forEach(it -> out.println("Check: " + it));
      SuiteRulesCommand.print(out, found);
      TextTable table = new TextTable("CASE", "STATUS", "SOURCE", "MODEL CALLS", "TOOL CALLS");
      table.rows(
          cases, "{name}", "{status}", "{source/kind} {source/id}", "{modelCalls}", "{toolCalls}");
      table.print(out);
      return 0;
    }
  }

  @CommandLine.Command(name = "checks", description = "Replace the checks of a suite or a case.")
  static final class SetChecksCommand extends ServerCommand {
    @Parameters(index = "0", paramLabel = "SUITE", description = "The suite.")
    private String suite = "";

    @Parameters(index = "1", paramLabel = "JSON", description = "A list of checks, @FILE or -.")
    private String checks = "";

    @Option(names = "--case", paramLabel = "NAME", description = "Change only this case's checks.")
    private Optional<String> caseName = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode body = CliJson.object();
      body.set("checks", InputReader.readJson(checks));
      if (caseName.isEmpty()) {
        body.put("description", client.get(path(suite)).path("description").asText(""));
      }
      String casePath = caseName.map(it -> "/cases/" + CliPathEncoder.encode(it)).orElse("");
      JsonNode saved = client.put(path(suite) + casePath, body);
      if (isJsonOutput()) {
        printJson(saved);
      } else {
        saved.path("checks").forEach(it -> out.println("Check: " + it));
        if (saved.path("checks").isEmpty()) {
          out.println("The checks are removed. A trial needs a check of its suite or of its case.");
        }
        printWarnings(saved);
      }
      return 0;
    }
  }

  @CommandLine.Command(name = "import", description = "Create a suite from an exported folder.")
  static final class ImportSuiteCommand extends ServerCommand {
    @Parameters(paramLabel = "FOLDER", description = "The folder that has suite.json.")
    private Path source = Path.of("");

    @Option(names = "--name", paramLabel = "SUITE", description = "Another name for the suite.")
    private Optional<String> name = Optional.empty();

    @Option(names = "--force", description = "Also replace cases that were saved on this gateway.")
    private boolean force;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      SuiteFolder folder = new SuiteFolder(source);
      String suite = name.or(folder::name).orElse("imported");
      JsonNode imported;
      try {
        imported = folder.importAs(client, suite, force);
      } catch (CliException failure) {
        boolean isHeld = failure.problem().path("code").asText().equals("legal_hold");
        throw failure.status() == 409 && !force && !isHeld
            ? failure.withHint("Choose another name with --name, or replace it with --force.")
            : failure;
      }
      return showSaved(
          imported, "Imported " + cases(imported.path("cases").asInt()) + " as " + suite + ".");
    }
  }

  @CommandLine.Command(name = "delete-evaluation", description = "Delete an evaluation's results.")
  static final class DeleteEvaluationCommand extends ServerCommand {
    @Parameters(paramLabel = "ID", description = "The evaluation.")
    private String id = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      client.delete("/v1/evaluations/" + CliPathEncoder.encode(id));
      return showLine(CliJson.object().put("deleted", id), "Deleted the evaluation " + id + ".");
    }
  }

  @CommandLine.Command(name = "delete", description = "Delete a suite, or one of its cases.")
  static final class DeleteSuiteCommand extends ServerCommand {
    @Parameters(paramLabel = "SUITE", description = "The suite.")
    private String suite = "";

    @Option(names = "--case", paramLabel = "NAME", description = "Delete only this case.")
    private Optional<String> caseName = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      client.delete(
          path(suite) + caseName.map(it -> "/cases/" + CliPathEncoder.encode(it)).orElse(""));
      String deleted = caseName.map(it -> "the case " + it + " of ").orElse("the suite ") + suite;
      return showLine(
          CliJson.object().put("deleted", caseName.orElse(suite)), "Deleted " + deleted + ".");
    }
  }
}
