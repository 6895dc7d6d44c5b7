package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runs} command, which lists runs or shows one. */
@CommandLine.Command(
    name = "runs",
    description = {
      "Alone, it lists the newest runs, or shows RUN.",
      "This command, watch, why and resolve also accept the last eight characters of a run's ID."
    })
final class RunsCommand extends PageCommand {
  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "RUN",
      description = "The ID of the run to show.")
  private Optional<String> run = Optional.empty();

  @Option(names = "--status", paramLabel = "STATUS", description = "Filter by status.")
  private Optional<String> status = Optional.empty();

  @Option(names = "--workflow", paramLabel = "NAME", description = "Filter by workflow.")
  private Optional<String> workflow = Optional.empty();

  @Option(names = "--all", description = "Include the runs of standalone calls and messages.")
  private boolean all;

  @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Filter by label.")
  private Optional<String> label = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (run.equals(Optional.of("unresolved"))) {
      return showRunOrUnresolved(client);
    }
    var ids = new ShortIdResolver(client);
    if (run.isPresent() && !ids.isListVerb("/v1/runs/", run.get())) {
      JsonNode details = client.get(ids.runPath(run.get()));
      return show(details, () -> print(details, out));
    }
    Optional<String> hidden = Optional.of("true").filter(_ -> all);
    QueryString filters = QueryString.empty().with("status", status).with("workflow", workflow);
    QueryString query = filters.with("label", label).with("hidden", hidden);
    JsonNode page = getPage(client, "/v1/runs", query);
    showPage(page, "No runs were found.", this::printTable);
    if (!isJsonOutput() && page.path("items").isEmpty()) {
      if (!all) {
        out.println("Add --all to include the runs of standalone calls, such as `signalbox call`.");
      }
      // A caller that cannot read the call log needs no pointer to it.
      if (!client.getOrEmpty("/v1/model-calls?limit=1").path("items").isEmpty()) {
        out.println(
            "Model calls are listed in the call log: the console's Calls page, or GET /v1/model-calls.");
      }
    }
    return 0;
  }

  /** A single word is an ID, so this verb applies only if no run has its name. */
  private int showRunOrUnresolved(GatewayClient client) throws CliException {
    try {
      JsonNode details = client.get("/v1/runs/unresolved");
      return show(details, () -> print(details, out));
    } catch (CliException e) {
      if (e.status() != 404) {
        throw e;
      }
      return UnresolvedCommand.list(client, this);
    }
  }

  private void printTable(JsonNode runs) {
    TextTable table = new TextTable("RUN", "WORKFLOW", "STATUS", "STARTED", "TOOK", "WAITS FOR");
    for (JsonNode it : runs) {
      var state = AnsiStyle.ofStatus(it.path("status").asText());
      var started = DisplayFormat.dateTime(it.path("startedAt").asText());
      var waits = DisplayFormat.list(it.path("waitingFor"));
      table.row(it.path("id").asText(), workflowName(it), state, started, elapsed(it), waits);
    }
    table.print(out);
  }

  /** Prints the details of one run. */
  static void print(JsonNode run, TerminalWriter out) {
    var id = AnsiStyle.BOLD.apply(run.path("id").asText());
    out.println(id, "  ", workflowName(run), "  ", AnsiStyle.ofStatus(run.path("status").asText()));
    out.printFields(run, "started  {startedAt:time}  took %s", elapsed(run));
    if (run.path("owner").has("endUser")) {
      out.printFields(run, "for      {owner/endUser}");
    }
    if (run.path("subject").has("session")) {
      out.printFields(run, "session  {subject/session}");
    }
    for (JsonNode cause : run.path("causedBy")) {
      out.printFields(cause, "cause    {person} ({via})");
    }
    JsonNode usage = run.path("usage");
    long tokens = usage.path("inputTokens").asLong() + usage.path("outputTokens").asLong();
    if (tokens > 0) {
      out.println(
          "used     %d calls, %d tokens, %.4f $"
              .formatted(
                  usage.path("calls").asLong(), tokens, usage.path("costMicros").asLong() / 1e6));
    }
    for (JsonNode wait : run.path("waitingFor")) {
      // The ID of a wait for a job's agent only repeats its kind.
      boolean isForCaller = wait.path("kind").asText().equals("caller");
      String subject =
          (isForCaller ? "" : wait.path("id").asText("") + " ") + wait.path("what").asText("");
      if (wait.hasNonNull("idempotencyKey")) {
        subject += JsonText.fill(wait, ", with the idempotency key {idempotencyKey}");
      } else if (wait.path("keyUnknown").asBoolean()) {
        subject += ", which may have another idempotency key, so look for it by its arguments";
      }
      out.println(AnsiStyle.YELLOW.apply("waits"), JsonText.fill(wait, "    for {kind} "), subject);
    }
    if (run.hasNonNull("error")) {
      String task = run.at("/subject/task").asText(run.at("/error/instance").asText());
      String error = JsonText.fill(run.path("error"), "{status} {title}: {detail} at %s", task);
      out.println(AnsiStyle.RED.apply("error"), "    ", error);
    }
    if (run.hasNonNull("output")) {
      out.printJson("output   ", run.path("output"));
    }
  }

  private static String workflowName(JsonNode run) {
    if (run.at("/workflow/namespace").asText().equals("signalbox")
        && run.path("subject").has("name")) {
      return JsonText.fill(run, "{subject/kind}/{subject/name}");
    }
    return JsonText.fill(run.path("workflow"), "{namespace}/{name}:{version}");
  }

  private static String elapsed(JsonNode run) {
    return DisplayFormat.elapsed(run.path("startedAt").asText(), run.path("endedAt").asText(""));
  }
}
