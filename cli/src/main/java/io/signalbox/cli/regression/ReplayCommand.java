package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import io.signalbox.cli.regression.AgentLauncher.AgentExit;
import io.signalbox.cli.regression.AgentLauncher.AgentStreams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code replay} command, which runs an agent against a recording and compares the effects. */
@CommandLine.Command(
    name = "replay",
    showEndOfOptionsDelimiterInUsageHelp = true,
    description = {
      "Run an agent against a recorded job, and compare its effects.",
      "The command runs without a shell, and is not sandboxed.",
      "See docs/reference/cli.md#environment-of-a-replay.",
      "The exit code is 1 unless the command exited with 0, made a call and tried to change nothing outside the job. With `--text review`, the verdict then decides it.",
      "See docs/guides/replay.md#read-the-verdict."
    })
public final class ReplayCommand extends ServerCommand {
  private static final int IDLE_MARGIN_SECONDS = 300;

  @Parameters(index = "0", paramLabel = "JOB", description = "The recorded job.")
  private String recorded = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "COMMAND",
      description = "The agent's command, after --. The arguments {job} and {task} are replaced.")
  private List<String> command = List.of();

  @Mixin private ReplayCliOptions options = new ReplayCliOptions();

  @Option(names = "--thread", description = "JOB is a thread.")
  private boolean isThread;

  @Option(
      names = "--suite",
      paramLabel = "SUITE",
      description =
          "JOB is a case of this suite. Its input and stand-ins apply, but not its checks.")
  private Optional<String> suite = Optional.empty();

  @Option(names = "--name", paramLabel = "NAME", description = "The name of the replay job.")
  private String name = "replay-" + UUID.randomUUID().toString().substring(0, 13);

  @Option(
      names = "--task",
      paramLabel = "TEXT",
      description =
          "The task for the agent. The default is the job's task, or else its first user message.")
  private Optional<String> task = Optional.empty();

  @Option(
      names = "--stand-ins",
      paramLabel = "JSON",
      description = "Results for calls that the recording lacks, as a JSON list or @FILE.")
  private Optional<String> standIns = Optional.empty();

  @Option(
      names = "--text",
      paramLabel = "review",
      description = "Use the verdict: a text that differs passes only once it is decided.")
  private Optional<String> text = Optional.empty();

  @Option(
      names = "--judge",
      paramLabel = "MODEL",
      description = "The model or route that decides the texts. It implies `--text review`.")
  private Optional<String> judge = Optional.empty();

  @Option(
      names = "--exclude",
      paramLabel = "TOOL:/PATH",
      description = "An argument that is not compared, or final:answer. It may be repeated.")
  private List<String> exclusions = new ArrayList<>();

  private final TerminalWriter err = TerminalWriter.standardError();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (text.filter(it -> !it.equals("review")).isPresent()) {
      throw usage("--text must be review.");
    }
    String path = "/jobs/" + CliPathEncoder.encode(name);
    JsonNode opened = open(client, path);
    JsonNode confirmation = opened.path("replay");
    String taskText = task.orElseGet(() -> OpenedReplay.taskText(confirmation.path("input")));
    OpenedReplay replay = OpenedReplay.of(name, opened.path("id").asText(), taskText, confirmation);
    err.printFields(confirmation, "Replaying %s as the job %s. Model: {model}.", recorded, name);
    printWarnings(confirmation);

    AgentLauncher launcher = new AgentLauncher(client, command, options);
    AgentExit exit;
    try (InterruptHook _ = new InterruptHook(() -> interrupt(launcher, client, path))) {
      TerminalWriter agentOut = isJsonOutput() ? err : out;
      try {
        exit = launcher.run(replay, new AgentStreams(agentOut::println, err::println, true));
      } finally {
        RequestRetrier.send(() -> client.delete(path));
      }
    }
    JsonNode comparison = RequestRetrier.send(() -> client.get(path + "/comparison"));
    if (judge.isPresent() && exit.problems().isEmpty()) {
      comparison = ReviewCommand.askJudge(client, replay.run(), judge.get(), comparison);
    }
    return report(comparison, opened, exit);
  }

  private boolean usesVerdict() {
    return text.isPresent() || judge.isPresent();
  }

  private JsonNode open(GatewayClient client, String path) throws CliException {
    ObjectNode body = CliJson.object();
    if (suite.isPresent()) {
      body.putObject("replay").put("suite", suite.get()).put("case", recorded);
    } else if (isThread) {
      body.putObject("replay").put("thread", recorded);
    } else {
      body.put("replay", recorded);
    }
    options.model().ifPresent(it -> body.put("model", it));
    if (options.hasLiveReads()) {
      body.put("liveReads", true);
    }
    if (usesVerdict()) {
      body.put("text", text.orElse("review"));
    }
    exclusions.forEach(it -> body.withArrayProperty("exclude").add(it));
    if (standIns.isPresent()) {
      body.set("standIns", InputReader.readJson(standIns.get()));
    }
    // A job that a killed CLI leaves behind ends by itself.
    long idle = options.timeout().toSeconds() + IDLE_MARGIN_SECONDS;
    JsonNode opened = RequestRetrier.send(() -> client.put(path + "?idle=" + idle, body));
    OpenedReplay.requireConfirmation(opened);
    return opened;
  }

  private void interrupt(AgentLauncher launcher, GatewayClient client, String path)
      throws CliException {
    launcher.stop();
    client.delete(path);
    err.println("The replay was interrupted, so it has no result.");
  }

  private int report(JsonNode comparison, JsonNode opened, AgentExit exit) {
    List<String> problems = new ArrayList<>(exit.problems());
    if (count(comparison, "replayed", "model") + count(comparison, "replayed", "tool") == 0) {
      problems.add(
          "The command made no call in the replay. It must take its addresses from the"
              + " environment, such as OPENAI_BASE_URL and TOOLS_URL, or from an SDK.");
    }
    ObjectNode report = CliJson.object();
    ReplayResult result =
        problems.isEmpty() ? ReplayResult.of(comparison, usesVerdict()) : ReplayResult.FAILED;
    boolean hasPassed = result == ReplayResult.PASSED;
    report.put("passed", hasPassed).put("job", name).put("run", opened.path("id").asText());
    exit.code().ifPresent(it -> report.put("exitCode", it));
    problems.forEach(report.putArray("problems")::add);
    comparison.properties().forEach(it -> report.set(it.getKey(), it.getValue().deepCopy()));
    if (count(comparison, "recorded", "model") > 0
        && count(comparison, "replayed", "model") == 0
        && count(comparison, "replayed", "tool") > 0) {
      ObjectNode warning = report.withArrayProperty("warnings").addObject();
      String message =
          "The recording has model calls, but the replay has none. The agent may have called"
              + " its provider directly.";
      warning.put("code", "no-model-calls").put("message", message);
    }
    if (isJsonOutput()) {
      printJson(report);
    } else {
      new ComparisonPrinter(out).print(report, opened.path("id").asText(), usesVerdict());
      List<JsonNode> known = opened.at("/replay/warnings").valueStream().toList();
      TerminalWriter.warnAll(
          report
              .path("warnings")
              .valueStream()
              .filter(it -> !known.contains(it) && ComparisonPrinter.isNews(it))
              .filter(it -> !it.path("message").equals(report.at("/firstDivergence/summary")))
              .toList());
      problems.forEach(it -> out.println(AnsiStyle.RED.apply(it)));
      out.println(result.label());
    }
    return result.exitCode();
  }

  private static long count(JsonNode comparison, String side, String kind) {
    var steps = comparison.path("steps").valueStream().filter(it -> it.hasNonNull(side));
    return steps.filter(it -> it.path("kind").asText().equals(kind)).count();
  }
}
