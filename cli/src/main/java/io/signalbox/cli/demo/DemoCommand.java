package io.signalbox.cli.demo;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.TerminalWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/**
 * The {@code demo} command, which runs the compliance example against a sandbox. It reviews the
 * user's own change, or reviews a sample while it kills the server twice.
 */
@CommandLine.Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Run the compliance review against simulated GitHub, Jira and Slack services.",
      "With --repo or --diff, it reviews your own change, prints the findings and lists what it has not reviewed. It needs git, changes nothing in the repository, and exits with 0 for any verdict unless you pass --exit-code.",
      "Otherwise it reviews a sample, kills the server twice, and exits with 1 if a side effect was lost or happened twice.",
      "See examples/compliance/README.md."
    })
public final class DemoCommand implements Callable<Integer> {
  /** The mutually exclusive options that supply the decision. */
  static final class DecisionOptions {
    @Option(
        names = "--approve",
        description =
            "Approve the request without prompting. Without a terminal, this is the default for the sample.")
    private boolean approve;

    @Option(names = "--reject", description = "Reject the request without prompting.")
    private boolean reject;

    DemoDecision decision() {
      return approve ? DemoDecision.APPROVE : reject ? DemoDecision.REJECT : DemoDecision.ASK;
    }
  }

  private static final int OFFICER_NEEDED = 3;

  @ArgGroup private DecisionOptions decisionOptions = new DecisionOptions();

  @Option(
      names = "--port",
      paramLabel = "N",
      description = "The server port. Defaults to any free port.")
  private int port;

  @Option(
      names = "--db-url",
      paramLabel = "URL",
      description = "The URL of your own PostgreSQL database.")
  private Optional<String> database = Optional.empty();

  @Option(names = "--keep", description = "Keep the demo directory.")
  private boolean keep;

  @Option(
      names = "--repo",
      paramLabel = "PATH",
      description =
          "Review the last commit of this git repository. A merge is compared with its first parent.")
  private Optional<Path> repository = Optional.empty();

  @Option(
      names = "--range",
      paramLabel = "A..B",
      description =
          "Review one commit, or what a pull request from B into A would contain, including secrets in its earlier commits.")
  private Optional<String> range = Optional.empty();

  @Option(
      names = "--diff",
      paramLabel = "FILE",
      description = "Review this unified diff of up to 32 MiB, or - for standard input.")
  private Optional<Path> diff = Optional.empty();

  @Option(
      names = "--sarif",
      paramLabel = "FILE",
      description = "Add the results of your own scanner. Repeatable.")
  private List<String> sarifFiles = new ArrayList<>();

  @Option(
      names = "--team",
      paramLabel = "FILE",
      description =
          "Use the policies and settings of this team.yaml. The repository is named local/changes.")
  private Optional<Path> teamFile = Optional.empty();

  @Option(
      names = "--model",
      paramLabel = "PROVIDER/MODEL",
      description =
          "Let this model read the masked change, such as ollama/qwen3. Otherwise no model gets your code. For a local server with OpenAI's API, set OPENAI_BASE_URL and pass openai/MODEL.")
  private Optional<String> model = Optional.empty();

  @Option(names = "--exit-code", description = "Exit with 3 if an officer must decide your change.")
  private boolean exitCode;

  @Option(names = "--journal", description = "Also print the run's journal.")
  private boolean journal;

  @Option(names = "--json", description = "Print the report as JSON.")
  private boolean json;

  @Override
  public Integer call() throws CliException {
    // The input is read first, so that a mistake is reported before anything starts.
    Optional<LocalChange> change = readChange();
    List<JsonNode> sarif = readSarif();
    Optional<String> team =
        change.isPresent()
            ? Optional.of(InputReader.readFile(teamFile.orElse(DemoScenario.example("team.yaml"))))
            : Optional.empty();
    // The user's own code goes to a model only on request.
    if (model.isEmpty()
        && change.isEmpty()
        && !System.getenv().getOrDefault("OPENAI_API_KEY", "").isBlank()) {
      model = Optional.of("openai/" + System.getenv().getOrDefault("OPENAI_MODEL", "gpt-5-mini"));
    }
    TerminalWriter writer = json ? TerminalWriter.standardError() : TerminalWriter.standardOutput();
    var console = new DemoConsole(writer, journal);
    String title = change.map(LocalChange::title).orElse("a fictional pull request");
    console.out().println("Reviewing ", AnsiStyle.BOLD.apply(title));
    console
        .out()
        .println(
            "Signalbox starts on this machine, with simulated GitHub, Jira and Slack services.");
    DemoWorkspace workspace = DemoWorkspace.create();
    try (DemoCleanup cleanup = new DemoCleanup(workspace)) {
      if (keep) {
        cleanup.keepDirectory(console);
      }
      try {
        DemoSandbox sandbox = cleanup.add(DemoSandbox.start(workspace, change), DemoSandbox::stop);
        var created = new DemoServer(workspace, port, database, sandbox.url(), console);
        DemoServer server = cleanup.add(created, DemoServer::stop);
        server.start();
        GatewayClient admin =
            cleanup.add(server.newClient(workspace.adminKey()), GatewayClient::close);
        DemoScenario.deploy(admin, model, team);
        var scenario = new DemoScenario(console, server, sandbox);
        if (change.isPresent()) {
          ObjectNode review =
              scenario.reviewChange(admin, change.get(), sarif, decisionOptions.decision());
          addOmissions(review, change.get());
          int status = printResult(console, review, cleanup);
          return exitCode && review.path("needsOfficer").asBoolean() ? OFFICER_NEEDED : status;
        }
        String keyFile = workspace.dataDirectory().resolve("admin.key").toString();
        console.out().println("Console: ", server.url(), ", with the key in ", keyFile);
        return printResult(
            console, scenario.reviewSample(admin, decisionOptions.decision()), cleanup);
      } catch (CliException failure) {
        cleanup.keepDirectory(console);
        throw failure;
      }
    }
  }

  private void addOmissions(ObjectNode report, LocalChange change) {
    var leftOut = report.withArrayProperty("leftOut");
    change
        .omissions()
        .forEach(it -> leftOut.add(it.description() + ", run: " + it.command() + keptOptions()));
  }

  /** Returns the options for an advised command. The database's URL may hold a password. */
  String keptOptions() {
    List<String> words = new ArrayList<>();
    sarifFiles.forEach(it -> words.add("--sarif " + LocalChange.quote(it)));
    teamFile.ifPresent(it -> words.add("--team " + LocalChange.quote(it)));
    model.ifPresent(it -> words.add("--model " + LocalChange.quote(it)));
    words.add(port == 0 ? "" : "--port " + port);
    words.add(decisionOptions.approve ? "--approve" : decisionOptions.reject ? "--reject" : "");
    words.add(exitCode ? "--exit-code" : "");
    words.add(json ? "--json" : "");
    words.add(journal ? "--journal" : "");
    words.add(keep ? "--keep" : "");
    return words.stream().filter(it -> !it.isEmpty()).map(" "::concat).collect(joining());
  }

  private Optional<LocalChange> readChange() throws CliException {
    require(repository.isEmpty() || diff.isEmpty(), "Pass either --repo or --diff.");
    require(range.isEmpty() || repository.isPresent(), "--range needs --repo PATH.");
    if (repository.isPresent()) {
      return Optional.of(LocalChange.fromRepository(repository.get(), range.orElse("HEAD")));
    }
    require(
        diff.isPresent() || (sarifFiles.isEmpty() && teamFile.isEmpty() && !exitCode),
        "--sarif, --team and --exit-code need --repo or --diff.");
    return diff.isPresent() ? Optional.of(LocalChange.fromFile(diff.get())) : Optional.empty();
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new CommandLine.ParameterException(new CommandLine(new DemoCommand()), message);
    }
  }

  private List<JsonNode> readSarif() throws CliException {
    List<JsonNode> logs = new ArrayList<>();
    for (String file : sarifFiles) {
      logs.add(CliJson.parse(InputReader.readFile(file), file));
      if (!logs.getLast().path("runs").isArray()) {
        String message = file + " is not SARIF, because it has no list \"runs\".";
        throw CliException.local(message, "Choose SARIF 2.1 as your scanner's output format.");
      }
    }
    return logs;
  }

  private int printResult(DemoConsole console, ObjectNode report, DemoCleanup cleanup) {
    model.ifPresent(it -> report.put("model", it));
    JsonNode violations = report.path("violations");
    if (json) {
      TerminalWriter.standardOutput().printJson("", report);
    } else if (violations.isMissingNode()) {
      ReviewReportPrinter.print(report, console.out());
    } else if (violations.isEmpty()) {
      console.success("Every effect happened exactly once, although the server was killed twice.");
      console.out().println();
      ReviewReportPrinter.printReviewer(report, console.out());
      var command = AnsiStyle.BOLD.apply(LocalChange.launcher() + " demo --repo PATH");
      String alternative = ", or see every step with --journal.";
      console.out().println("Review your own last commit with ", command, alternative);
    }
    if (violations.isEmpty()) {
      return 0;
    }
    violations.forEach(it -> console.failure(it.asText()));
    cleanup.keepDirectory(console);
    return 1;
  }

  /** Stops everything that the demo started, in reverse order, even if the demo is interrupted. */
  private static final class DemoCleanup implements AutoCloseable {
    private final DemoWorkspace workspace;
    private final Deque<Runnable> stopActions = new ArrayDeque<>();
    private final Thread shutdownHook = Thread.ofPlatform().name("end").unstarted(this::cleanUp);
    private boolean keep;

    DemoCleanup(DemoWorkspace workspace) {
      this.workspace = workspace;
      Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    synchronized <T> T add(T resource, Consumer<T> stopAction) {
      stopActions.push(() -> stopAction.accept(resource));
      return resource;
    }

    /** Keeps the demo directory so that the user can inspect it. */
    synchronized void keepDirectory(DemoConsole console) {
      console.out().println("The demo's folder is kept: " + workspace.directory());
      keep = true;
    }

    private synchronized void cleanUp() {
      while (!stopActions.isEmpty()) {
        stopActions.pop().run();
      }
      if (!keep) {
        keep = true;
        workspace.delete();
      }
    }

    @Override
    public void close() {
      cleanUp();
      if (!shutdownHook.isAlive()) {
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
      }
    }
  }

  /** Prints the findings and the verdict of a review. The writer escapes the repository's text. */
  private static final class ReviewReportPrinter {
    private static final String INDENT = " ".repeat(8);

    static void print(JsonNode report, TerminalWriter out) {
      out.println();
      for (JsonNode finding : report.path("findings")) {
        int line = finding.path("line").asInt();
        String place = finding.path("file").asText() + (line > 0 ? ":" + line : "");
        out.println(label(finding.path("severity").asText()), AnsiStyle.BOLD.apply(place));
        var policy = AnsiStyle.CYAN.apply(finding.path("policy").asText());
        out.println(INDENT, policy, ": ", finding.path("message").asText());
        String excerpt = finding.path("excerpt").asText().replace('\t', ' ');
        if (!excerpt.isEmpty()) {
          String diffLine = (finding.path("removed").asBoolean() ? "- " : "+ ") + excerpt;
          out.println(INDENT, AnsiStyle.DIM.apply(diffLine));
        }
        out.println();
      }
      for (JsonNode it : report.path("pushed")) {
        out.println(
            label("high"), "secrets: ", it.asText(), ", stays in an earlier commit. Revoke it.");
      }
      report.path("gaps").forEach(it -> out.println(label("unknown"), it.asText()));
      report.at("/reviewer/concerns").forEach(it -> out.println(label("model"), it.asText()));
      if (!report.path("pushed").isEmpty()
          || !report.path("gaps").isEmpty()
          || !report.at("/reviewer/concerns").isEmpty()) {
        out.println();
      }
      printVerdict(report, out);
    }

    private static void printVerdict(JsonNode report, TerminalWriter out) {
      out.println(
          report.path("needsOfficer").asBoolean()
              ? AnsiStyle.RED.apply("A compliance officer must decide.")
              : AnsiStyle.GREEN.apply("The change passes."),
          " Risk: %s. Findings: %s%s. Files changed: %s."
              .formatted(
                  report.path("risk").asText(),
                  report.path("truncated").asBoolean() ? "more than " : "",
                  report.path("findings").size() + report.path("pushed").size(),
                  DisplayFormat.count(report.path("files").asLong())));
      if (!report.path("leftOut").isEmpty()) {
        out.println(AnsiStyle.YELLOW.apply("This verdict leaves out:"));
        report.path("leftOut").forEach(it -> out.println("  - ", it.asText()));
      }
      if (report.has("decision")) {
        out.println("The simulated officer chose to ", report.path("decision").asText(), " it.");
      }
      printReviewer(report, out);
    }

    /** Says whether a model read the change. */
    static void printReviewer(JsonNode report, TerminalWriter out) {
      JsonNode reviewer = report.path("reviewer");
      if (reviewer.path("read").asBoolean()) {
        String summary = reviewer.path("summary").asText();
        out.println(
            "The model %s read the change and rates its risk as %s: %s"
                .formatted(reviewer.path("by").asText(), reviewer.path("risk").asText(), summary));
      } else if (report.has("model")) {
        out.println("The model ", report.path("model").asText(), " did not read the whole change.");
      } else {
        out.println(
            "No model read the change, so only the rules judged it. To add one, pass --model PROVIDER/MODEL.");
      }
    }

    private static Object label(String text) {
      AnsiStyle style =
          switch (text) {
            case "high" -> AnsiStyle.RED;
            case "low" -> AnsiStyle.DIM;
            default -> AnsiStyle.YELLOW;
          };
      return style.apply("%-8s".formatted(text));
    }
  }
}
