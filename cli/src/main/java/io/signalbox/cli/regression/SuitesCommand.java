package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.TextTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code suites} command, which lists, changes, exports and imports suites. */
@CommandLine.Command(
    name = "suites",
    description = "List suites, save past work as cases, or export and import them as files.",
    subcommands = {
      SuitesCommand.ListSuitesCommand.class,
      SuitesCommand.SaveCasesCommand.class,
      SuitesCommand.ShowSuiteCommand.class,
      SuitesCommand.SetChecksCommand.class,
      SuitesCommand.SuiteRulesCommand.class,
      SuitesCommand.ReviewEvaluationCommand.class,
      SuitesCommand.ExportSuiteCommand.class,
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
    String whenEmpty =
        "There are no suites. Create one with `signalbox suites save NAME --job JOB`.";
    return command.printItems(suites, whenEmpty, table);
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

  /** The {@code suites export} command, which writes all files of a suite or none. */
  @CommandLine.Command(
      name = "export",
      description = {
        "Write a suite to a folder, with pseudonyms.",
        "The files of cases that are gone are removed.",
        "See docs/reference/replays.md#exported-files."
      })
  static final class ExportSuiteCommand extends ServerCommand {
    private static final int VALUE_WIDTH = 60;

    @Parameters(index = "0", paramLabel = "SUITE", description = "The suite.")
    private String suite = "";

    @Parameters(index = "1", paramLabel = "FOLDER", description = "The folder for the files.")
    private Path target = Path.of("");

    @Option(names = "--keep", paramLabel = "TEXT", description = "A detected value that stays.")
    private List<String> keep = List.of();

    @Option(names = "--replace", paramLabel = "TEXT", description = "A further text to replace.")
    private List<String> replace = List.of();

    @Option(
        names = "--replace-field",
        paramLabel = "NAME",
        description = "A further field whose values are replaced.")
    private List<String> fields = List.of();

    @Option(
        names = "--show-replaced",
        description = "List the replaced values. The list shows personal data.")
    private boolean showsReplaced;

    private final List<String> written = new ArrayList<>();
    private final Map<String, Integer> pseudonyms = new TreeMap<>();
    private final List<JsonNode> replaced = new ArrayList<>();
    private final Set<JsonNode> warnings = new LinkedHashSet<>();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      SuiteFolder folder = new SuiteFolder(target);
      folder.requireExportable(suite);
      ObjectNode request = CliJson.object();
      keep.forEach(request.putArray("keep")::add);
      replace.forEach(request.putArray("replace")::add);
      // An older gateway refuses this field, so it is sent only if it is needed.
      fields.forEach(it -> request.withArrayProperty("replaceFields").add(it));
      List<String> removed = folder.replaceWith(() -> nextPage(client, request));
      if (isJsonOutput()) {
        ObjectNode report = CliJson.object();
        written.forEach(report.putArray("written")::add);
        removed.forEach(report.putArray("removed")::add);
        pseudonyms.forEach(report.putObject("pseudonyms")::put);
        if (showsReplaced) {
          report.putArray("replaced").addAll(replaced);
        }
        report.putArray("warnings").addAll(warnings);
        printJson(report);
        return 0;
      }
      out.println("Exported " + SuitesCommand.cases(written.size() - 1) + " to " + target + ".");
      removed.forEach(it -> out.println("Removed " + it + "."));
      pseudonyms.forEach((kind, count) -> out.println("Pseudonyms for " + kind + ": " + count));
      if (showsReplaced && !replaced.isEmpty()) {
        TextTable table = new TextTable("KIND", "VALUE", "PSEUDONYM");
        for (JsonNode it : replaced) {
          String value = DisplayFormat.truncate(it.path("value").asText(), VALUE_WIDTH);
          String pseudonym = DisplayFormat.truncate(it.path("pseudonym").asText(), VALUE_WIDTH);
          table.row(it.path("kind").asText(), value, pseudonym);
        }
        table.print(out);
      }
      TerminalWriter.warnAll(warnings);
      return 0;
    }

    private Optional<JsonNode> nextPage(GatewayClient client, ObjectNode request)
        throws CliException {
      if (request.path("cursor").isNull()) {
        return Optional.empty();
      }
      JsonNode page = client.query(SuitesCommand.path(suite) + "/export", request);
      page.path("files").forEach(it -> written.add(it.path("path").asText()));
      page.path("pseudonyms")
          .forEachEntry((kind, count) -> pseudonyms.merge(kind, count.asInt(), Integer::sum));
      page.path("replaced").forEach(replaced::add);
      page.path("warnings").forEach(warnings::add);
      request.put("cursor", page.path("nextCursor").textValue());
      return Optional.of(page.path("files"));
    }
  }

  /**
   * The {@code suites review} command, which decides the texts of an evaluation and lists the open
   * ones. It exits as {@code eval} would now.
   */
  @CommandLine.Command(
      name = "review",
      description = "List and decide the texts that differ in an evaluation.")
  static final class ReviewEvaluationCommand extends ServerCommand {
    @Parameters(paramLabel = "EVALUATION", description = "The evaluation's ID.")
    private String evaluation = "";

    @Mixin private DecisionOptions options = new DecisionOptions();

    @Option(names = "--all", description = "Also list the texts that are decided.")
    private boolean listsAll;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = "/v1/evaluations/" + CliPathEncoder.encode(evaluation);
      if (options.hasDecisions()) {
        for (DecisionOptions.Decision it :
            options.select(load(client, path, true), "List the texts with --all.")) {
          send(client, path, it.text(), it.body());
        }
      }
      if (options.judge().isPresent()) {
        for (JsonNode text : load(client, path, false)) {
          send(client, path, text, CliJson.object().put("judge", options.judge().get()));
        }
      }
      List<JsonNode> texts = load(client, path, listsAll);
      ObjectNode report = client.get(path).deepCopy();
      if (isJsonOutput()) {
        report.putArray("texts").addAll(texts);
        printJson(report);
      } else {
        texts.forEach(this::print);
        new EvaluationPrinter(out).printResult(report);
      }
      return EvaluationPrinter.resultOf(report).exitCode();
    }

    private static void send(GatewayClient client, String path, JsonNode text, ObjectNode body)
        throws CliException {
      String decisions = path + "/trials/" + text.path("trial").asInt() + "/decisions";
      JsonNode comparison = client.query(decisions, body.put("text", text.path("id").asText()));
      var warnings = comparison.path("warnings").valueStream();
      TerminalWriter.warnAll(
          warnings.filter(it -> it.path("code").asText().equals("judge-failed")).toList());
    }

    /** Lists each text once for each case, because the repeats of a case share its decisions. */
    private static List<JsonNode> load(GatewayClient client, String path, boolean withDecided)
        throws CliException {
      Map<String, JsonNode> texts = new LinkedHashMap<>();
      for (JsonNode trial : client.getAll(path + "/trials?limit=500")) {
        if (withDecided
            ? !trial.has("undecidedTexts")
            : trial.path("undecidedTexts").asInt() == 0) {
          continue;
        }
        int number = trial.path("number").asInt();
        String name = trial.path("case").asText();
        for (JsonNode text : client.get(path + "/trials/" + number + "/comparison").path("texts")) {
          if (withDecided || !text.has("decision")) {
            texts.putIfAbsent(
                name + " " + text.path("id").asText(),
                CliJson.object().put("case", name).put("trial", number).setAll((ObjectNode) text));
          }
        }
      }
      return new ArrayList<>(texts.values());
    }

    /** A text is shown whole, because its reader decides on it. */
    private void print(JsonNode text) {
      String place = text.path("path").asText();
      out.println(
          AnsiStyle.BOLD.apply(text.path("id").asText()),
          JsonText.fill(text, " {case}, {tool}%s: {verdict}", place.isEmpty() ? "" : ":" + place));
      out.println(AnsiStyle.RED.apply("  - " + text.path("recorded")));
      out.println(AnsiStyle.GREEN.apply("  + " + text.path("replayed")));
      new ComparisonPrinter(out).printDecision(text);
    }
  }

  /** The {@code suites save} command. It exits with 1 if a source could not be saved. */
  @CommandLine.Command(
      name = "save",
      description = "Save jobs, threads, sessions or the results of a search as cases.")
  static final class SaveCasesCommand extends ServerCommand {

    @Parameters(paramLabel = "SUITE", description = "The suite. It is created if necessary.")
    private String suite = "";

    @Option(names = "--job", paramLabel = "JOB", description = "A job. Repeatable.")
    private List<String> jobs = List.of();

    @Option(names = "--thread", paramLabel = "THREAD", description = "A thread. Repeatable.")
    private List<String> threads = List.of();

    @Option(
        names = "--session",
        paramLabel = "AGENT/SESSION",
        description = "An agent's session. Repeatable.")
    private List<String> sessions = List.of();

    @Option(names = "--run", paramLabel = "RUN", description = "A run of a crew. Repeatable.")
    private List<String> runs = List.of();

    @Option(
        names = "--search",
        paramLabel = "FIELD=VALUE",
        description =
            "A filter: q, label, status, from, to, agent, crew, caller or limit. Repeatable.")
    private Map<String, String> search = Map.of();

    @Option(
        names = "--owner",
        paramLabel = "PRINCIPAL",
        description = "The owner of the sessions or jobs.")
    private String owner = "";

    @Option(
        names = "--on-behalf-of",
        paramLabel = "END_USER",
        description = "The customer whose sessions are meant.")
    private String endUser = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String query =
          "?owner=%s&onBehalfOf=%s"
              .formatted(CliPathEncoder.encode(owner), CliPathEncoder.encode(endUser));
      JsonNode saved = client.post(SuitesCommand.path(suite) + "/cases" + query, request());
      if (isJsonOutput()) {
        printJson(saved);
      } else {
        out.println(
            "Saved " + SuitesCommand.cases(saved.path("added").size()) + " in " + suite + ".");
        for (JsonNode it : saved.path("warnings")) {
          out.println(AnsiStyle.YELLOW.apply("warning"), JsonText.fill(it, " {case}: {detail}"));
        }
        for (JsonNode it : saved.path("skipped")) {
          out.println(
              AnsiStyle.YELLOW.apply("skipped"),
              JsonText.fill(it, " {source/kind} {source/id}: {detail}"));
        }
      }
      return saved.path("skipped").isEmpty() ? 0 : 1;
    }

    private ObjectNode request() {
      ObjectNode request = CliJson.object();
      jobs.forEach(it -> request.withArrayProperty("jobs").add(it));
      threads.forEach(it -> request.withArrayProperty("threads").add(it));
      sessions.forEach(it -> request.withArrayProperty("sessions").add(it));
      runs.forEach(it -> request.withArrayProperty("runs").add(it));
      search.forEach(
          (field, value) -> {
            ObjectNode filters = request.withObjectProperty("search");
            if (field.equals("limit") && value.matches("\\d{1,9}")) {
              filters.put(field, Integer.parseInt(value));
            } else {
              filters.put(field, value);
            }
          });
      if (request.isEmpty()) {
        throw usage("Specify --job, --thread, --session, --run or --search.");
      }
      return request;
    }
  }

  /** The {@code suites set} command. What its options do not name stays as it is. */
  @CommandLine.Command(name = "set", description = "Set how a suite compares texts.")
  static final class SuiteRulesCommand extends ServerCommand {
    @Parameters(paramLabel = "SUITE", description = "The suite.")
    private String suite = "";

    @Option(
        names = "--text",
        paramLabel = "review|unchecked",
        description = "Whether a text that differs needs a decision.")
    private Optional<String> text = Optional.empty();

    @Option(
        names = "--judge",
        paramLabel = "MODEL",
        description =
            "The model or route that decides such texts, or '' for none. A judge implies a review.")
    private Optional<String> judge = Optional.empty();

    @Option(
        names = "--exclude",
        paramLabel = "TOOL:/PATH",
        description = "Replace the excluded arguments. Repeatable; '' excludes none.")
    private List<String> exclusions = List.of();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode body = client.get(SuitesCommand.path(suite)).deepCopy();
      body.retain("description", "checks");
      text.or(() -> judge.filter(it -> !it.isEmpty()).map(_ -> "review"))
          .ifPresent(it -> body.put("text", it));
      judge.ifPresent(it -> body.put("judge", it));
      if (!exclusions.isEmpty()) {
        exclusions.stream().filter(it -> !it.isEmpty()).forEach(body.putArray("exclude")::add);
      }
      JsonNode saved = client.put(SuitesCommand.path(suite), body);
      return show(saved, () -> print(out, saved));
    }

    static void print(TerminalWriter out, JsonNode suite) {
      String decider =
          suite.hasNonNull("judge") ? "the judge " + suite.path("judge").asText() : "a person";
      out.println(
          suite.path("text").asText().equals("review")
              ? "Texts that differ are decided by " + decider + "."
              : "Texts that differ and the final answer are not checked.");
      suite.path("exclude").forEach(it -> out.println("Excluded: " + it.asText()));
    }
  }
}
