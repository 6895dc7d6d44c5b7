package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.regression.AgentLauncher.AgentExit;
import io.signalbox.cli.regression.AgentLauncher.AgentStreams;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code eval} command, which runs the cases of a suite and reports their pass rates. */
@CommandLine.Command(
    name = "eval",
    showEndOfOptionsDelimiterInUsageHelp = true,
    description = {
      "Run the cases of a suite against a command, or the draft of an agent or crew.",
      "A command runs once for each trial, as in `suites replay`. Without a command, --agent or --crew, the recorded calls are sent again, which tests the checks and the policies.",
      "The exit code is 0 if the evaluation passed, 4 if only undecided texts keep it from passing, and otherwise 1."
    })
public final class EvalCommand extends ServerCommand {
  private static final int MAX_RESUMES = 5;

  @Parameters(
      index = "0",
      paramLabel = "SUITE|FOLDER",
      description =
          "A suite on the gateway, or a folder if it has a slash or holds suite.json. A folder is imported as the suite NAME-files-HASH, which stays on the gateway.")
  private String source = "";

  @Parameters(
      index = "1..*",
      paramLabel = "COMMAND",
      description = "The agent's command, after --. The arguments {job} and {task} are replaced.")
  private List<String> command = List.of();

  @Mixin private ReplayCliOptions options = new ReplayCliOptions();

  @Option(names = "--agent", paramLabel = "NAME", description = "Evaluate this agent's draft.")
  private Optional<String> agent = Optional.empty();

  @Option(names = "--crew", paramLabel = "NAME", description = "Evaluate this crew's draft.")
  private Optional<String> crew = Optional.empty();

  @Option(names = "--published", description = "Evaluate the live definition, not the draft.")
  private boolean isPublished;

  @Option(
      names = "--member",
      paramLabel = "KIND/NAME",
      description = "Evaluate the live agent or crew with the draft of this member.")
  private Optional<String> member = Optional.empty();

  @Option(names = "--case", paramLabel = "NAME", description = "Run only this case. Repeatable.")
  private List<String> cases = List.of();

  @Option(
      names = "--repeats",
      paramLabel = "N",
      description = "Trials for each case (default 1, at most 100).")
  private int repeats = 1;

  @Option(
      names = "--parallel",
      paramLabel = "N",
      description = "Trials at once (default 4, at most 32).")
  private int parallelism = 4;

  @Option(
      names = "--budget",
      paramLabel = "DOLLARS",
      description = "The limit for all trials and judges.")
  private Optional<BigDecimal> budget = Optional.empty();

  @Option(
      names = "--min-pass-rate",
      paramLabel = "SHARE",
      description = "The share of trials that must pass, such as 0.9 (default 1).")
  private Optional<BigDecimal> minPassRate = Optional.empty();

  @Option(
      names = "--junit",
      paramLabel = "FILE",
      description =
          "Write a report in JUnit XML. It includes a failed command's last lines, with any secret in them.")
  private Optional<Path> junit = Optional.empty();

  private final TerminalWriter err = TerminalWriter.standardError();
  private final TrialOutputs outputs = new TrialOutputs();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode subject = subject();
    clearJunit();
    Path folder = Path.of(source);
    boolean isFolder = source.contains("/") || source.equals(".") || SuiteFolder.exists(folder);
    String suite = isFolder ? new SuiteFolder(folder).importCopy(client) : source;
    String collection = "/v1/suites/" + CliPathEncoder.encode(suite) + "/evaluations";
    JsonNode started = client.post(collection, request(subject, isFolder));
    String path = "/v1/evaluations/" + CliPathEncoder.encode(started.path("id").asText());
    int total = started.at("/trials/total").asInt();
    String subjectName = (isFolder ? "the files in " : "the suite ") + source;
    String trialCount = total + (total == 1 ? " trial" : " trials");
    err.printFields(started, "Evaluating %s: %s. Model: {model}.", subjectName, trialCount);

    AgentLauncher launcher = new AgentLauncher(client, command, options);
    JsonNode evaluation;
    try (InterruptHook _ = new InterruptHook(() -> interrupt(launcher, client, path))) {
      if (!command.isEmpty()) {
        try {
          new ExternalTrialRunner(client, path, launcher, total).run();
        } catch (CliException failure) {
          cancelQuietly(client, path);
          throw failure;
        }
      }
      evaluation = awaitEnd(client, path);
    }
    List<JsonNode> trials = client.getAll(path + "/trials?limit=500");
    if (junit.isPresent()) {
      writeJunit(outputs.addTo(client.getText(path + "/junit")));
    }
    if (isJsonOutput()) {
      ObjectNode report = evaluation.deepCopy();
      report.putArray("results").addAll(trials);
      printJson(report);
    } else {
      new EvaluationPrinter(out).print(evaluation, trials);
      printReadiness(client, subject);
    }
    return EvaluationPrinter.resultOf(evaluation).exitCode();
  }

  /** A requirement has its own pass rate and repeats, so its verdict can differ from this one. */
  private void printReadiness(GatewayClient client, JsonNode subject) {
    String owner = subject.path("member").asText(JsonText.fill(subject, "{kind}/{name}"));
    if (!subject.has("member") && !subject.path("version").asText().equals("draft")) {
      return;
    }
    String[] parts = owner.split("/", 2);
    try {
      JsonNode draft =
          client.get("/v1/%ss/%s/draft".formatted(parts[0], CliPathEncoder.encode(parts[1])));
      if (!draft.path("publishable").asBoolean()) {
        out.println("The draft cannot be published yet. " + draft.path("detail").asText());
      } else if (!draft.path("requirements").isEmpty()) {
        out.println("The draft meets its requirements and can be published.");
      }
    } catch (CliException failure) {
      err.println("The state of the draft is unknown: " + failure.summary());
    }
  }

  private ObjectNode subject() {
    if (Stream.of(agent.isPresent(), crew.isPresent(), !command.isEmpty()).filter(it -> it).count()
        > 1) {
      throw usage("Specify only one of --agent, --crew and a command.");
    }
    Optional<String> hosted = agent.or(() -> crew);
    if (hosted.isPresent()) {
      String kind = agent.isPresent() ? "agent" : "crew";
      String version = isPublished || member.isPresent() ? "live" : "draft";
      ObjectNode subject =
          CliJson.object().put("kind", kind).put("name", hosted.get()).put("version", version);
      member.ifPresent(it -> subject.put("member", it));
      return subject;
    }
    if (isPublished || member.isPresent()) {
      throw usage((isPublished ? "--published" : "--member") + " needs --agent or --crew.");
    }
    if (command.isEmpty() && options.model().filter(it -> !it.equals("recorded")).isPresent()) {
      throw usage(
          "--model needs a command, --agent or --crew. To try a model without an agent, use"
              + " `signalbox models compare`.");
    }
    return CliJson.object().put("kind", command.isEmpty() ? "recording" : "external");
  }

  private ObjectNode request(ObjectNode subject, boolean isFolder) {
    ObjectNode request =
        CliJson.object()
            .put("repeats", repeats)
            .put("parallelism", parallelism)
            .put("liveReads", options.hasLiveReads())
            .put("timeout", options.timeout().toString());
    request.set("subject", subject);
    // Files from git must work on a gateway that has no provider.
    options
        .model()
        .or(() -> Optional.of("recorded").filter(_ -> isFolder && !command.isEmpty()))
        .ifPresent(it -> request.put("model", it));
    budget.ifPresent(it -> request.put("budget", it));
    minPassRate.ifPresent(it -> request.put("minPassRate", it));
    if (!cases.isEmpty()) {
      cases.forEach(request.putArray("cases")::add);
    }
    return request;
  }

  private JsonNode awaitEnd(GatewayClient client, String path) throws CliException {
    int reported = 0;
    int resumes = 0;
    while (true) {
      JsonNode evaluation = RequestRetrier.send(() -> client.get(path + "?wait=PT2S"));
      String status = evaluation.path("status").asText();
      if (status.equals("interrupted") && command.isEmpty() && resumes++ < MAX_RESUMES) {
        RequestRetrier.send(() -> client.query(path + "/resume", CliJson.object()));
      } else if (!status.equals("running")) {
        return evaluation;
      }
      JsonNode trials = evaluation.path("trials");
      int total = trials.path("total").asInt();
      int ended = total - trials.path("pending").asInt() - trials.path("running").asInt();
      if (ended > reported) {
        reported = ended;
        err.println("[%d/%d] %d passed".formatted(ended, total, trials.path("passed").asInt()));
      }
    }
  }

  private void interrupt(AgentLauncher launcher, GatewayClient client, String path)
      throws CliException {
    try {
      client.query(path + "/cancel", CliJson.object());
    } finally {
      launcher.stop();
    }
    if (junit.isPresent()) {
      writeJunit(outputs.addTo(client.getText(path + "/junit")));
    }
    err.println("The evaluation was cancelled.");
  }

  /** The failure that led here is the one to report. */
  private void cancelQuietly(GatewayClient client, String path) {
    try {
      client.query(path + "/cancel", CliJson.object());
    } catch (CliException failure) {
      err.println("The evaluation was not cancelled: " + failure.summary());
    }
  }

  /**
   * Fails on a wrong path before anything is paid. It leaves neither an old report, which could
   * pass for this one, nor an empty file, which CI systems cannot parse.
   */
  private void clearJunit() throws CliException {
    writeJunit("");
    var oldReport = junit.filter(it -> Files.isRegularFile(it, LinkOption.NOFOLLOW_LINKS));
    oldReport.ifPresent(it -> it.toFile().delete());
  }

  private void writeJunit(String xml) throws CliException {
    if (junit.isEmpty()) {
      return;
    }
    Path file = junit.get().toAbsolutePath();
    try {
      Files.createDirectories(Optional.ofNullable(file.getParent()).orElse(file));
      Files.writeString(file, xml);
    } catch (IOException e) {
      throw CliException.local("Cannot write " + file + ": " + e, "Check the path after --junit.");
    }
  }

  /**
   * Runs the user's command once for each trial of an evaluation. The gateway judges the trials.
   */
  private final class ExternalTrialRunner {
    private static final int KEPT_LINES = 15;
    private static final Set<Integer> INVALID_REQUEST = Set.of(400, 413, 422);

    private final GatewayClient client;
    private final String path;
    private final AgentLauncher launcher;
    private final int total;
    private final AtomicInteger started = new AtomicInteger();
    private final Queue<CliException> failures = new ConcurrentLinkedQueue<>();
    private int ended;

    ExternalTrialRunner(GatewayClient client, String path, AgentLauncher launcher, int total) {
      this.client = client;
      this.path = path;
      this.launcher = launcher;
      this.total = total;
    }

    /** Returns when all trials have ended. After a failure of the CLI, no further trial starts. */
    void run() throws CliException {
      try (ExecutorService workers = Executors.newThreadPerTaskExecutor(Thread::new)) {
        for (int i = 0; i < Math.min(parallelism, total); i++) {
          workers.execute(this::work);
        }
      }
      if (!failures.isEmpty()) {
        throw failures.element();
      }
    }

    private void work() {
      try {
        for (int number = started.incrementAndGet();
            number <= total && failures.isEmpty();
            number = started.incrementAndGet()) {
          runTrial(path + "/trials/" + number);
        }
      } catch (CliException failure) {
        fail(failure);
      } catch (RuntimeException bug) {
        fail(
            CliException.local("A trial failed unexpectedly: " + bug, "This is a bug. Report it."));
      }
    }

    private void fail(CliException failure) {
      failures.add(failure);
      launcher.stop();
    }

    private void runTrial(String trialPath) throws CliException {
      JsonNode trial =
          RequestRetrier.send(() -> client.query(trialPath + "/start", CliJson.object()));
      if (!trial.path("status").asText().equals("running")) {
        printProgress(trial, List.of());
        return;
      }
      OpenedReplay.requireConfirmation(trial);
      String job = trial.path("job").asText();
      var task = OpenedReplay.taskText(trial.path("input"));
      OpenedReplay replay =
          OpenedReplay.of(job, trial.path("run").asText(), task, trial.path("replay"));
      Deque<String> output = new ConcurrentLinkedDeque<>();
      Consumer<String> keep =
          line -> {
            output.add(line);
            if (output.size() > KEPT_LINES) {
              output.poll();
            }
          };
      AgentExit exit = launcher.run(replay, new AgentStreams(keep, keep, false));
      ObjectNode body = CliJson.object();
      exit.result().ifPresent(it -> body.set("result", it));
      if (!exit.problems().isEmpty()) {
        body.put("error", String.join(" ", exit.problems()));
      }
      JsonNode judged = finish(trialPath + "/finish", body);
      // The output may hold secrets, so it is shown here and never sent to the gateway.
      boolean isError = judged.path("status").asText().equals("error");
      List<String> shown = isError ? List.copyOf(output) : List.of();
      outputs.put(judged.path("number").asInt(), shown);
      printProgress(judged, shown);
    }

    /** A result that the gateway refuses is an error of its own trial, and the others go on. */
    private JsonNode finish(String finishPath, ObjectNode body) throws CliException {
      try {
        return RequestRetrier.send(() -> client.query(finishPath, body));
      } catch (CliException failure) {
        if (!body.has("result") || !INVALID_REQUEST.contains(failure.status())) {
          throw failure;
        }
        String cause = failure.problem().path("detail").asText("It is too large or malformed.");
        return finish(
            finishPath, CliJson.object().put("error", "The result file is unusable: " + cause));
      }
    }

    private synchronized void printProgress(JsonNode trial, List<String> output) {
      ended++;
      String progress = "[%d/%d] ".formatted(ended, total);
      err.println(progress, EvaluationPrinter.status(trial), " " + trial.path("case").asText());
      output.forEach(line -> err.println("  | " + line));
    }
  }
}
