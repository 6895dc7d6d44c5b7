package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.JsonText;
import io.signalbox.cli.PageCommand;
import io.signalbox.cli.QueryString;
import io.signalbox.cli.TextTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code calls} command, which lists model calls or shows the conversation of one. */
@CommandLine.Command(
    name = "calls",
    description = "List model calls, or show the thread of one call.")
public final class CallsCommand extends PageCommand {
  private static final int PROMPT_WIDTH = 40;
  private static final int MAX_RUNS = 20;
  private static final int MAX_EVENTS = 500;

  @Parameters(
      arity = "0..1",
      paramLabel = "ID",
      description = "The ID of a call, run or thread, or `last` for the newest call that matches.")
  private Optional<String> id = Optional.empty();

  @CommandLine.Mixin private CallFilterOptions filters = new CallFilterOptions();

  @Option(names = "--failed", description = "Only the calls that failed.")
  private boolean failed;

  @Option(
      names = "--cache-missed",
      description = "Only the calls that read less than half of a long prompt from the cache.")
  private boolean cacheMissed;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    QueryString query =
        filters
            .toQuery()
            .with("id", id.filter(it -> !it.equals("last")))
            .with("failed", Optional.of("true").filter(_ -> failed))
            .with("cache", Optional.of("missed").filter(_ -> cacheMissed));
    if (id.isPresent()) {
      String path = "/v1/model-calls" + query.with("limit", Optional.of("1")).text();
      JsonNode call = client.get(path).path("items").path(0);
      // The word is the verb, unless a run has it as its ID.
      if (!call.isMissingNode() || !id.get().equals("list")) {
        return showConversation(client, call);
      }
    }
    return showPage(
        getPage(client, "/v1/model-calls", query), "No model calls were found.", this::printList);
  }

  private void printList(JsonNode calls) {
    TextTable table =
        new TextTable("ID", "STARTED", "KEY", "MODEL", "STATUS", "TOKENS", "COST", "PROMPT");
    for (JsonNode call : calls) {
      table.row(
          call.path("id").asText(),
          DisplayFormat.dateTime(call.path("startedAt").asText()),
          call.path("caller").asText(),
          call.path("model").asText(),
          TranscriptFormatter.status(call),
          DisplayFormat.count(
              call.path("inputTokens").asLong() + call.path("outputTokens").asLong()),
          TranscriptFormatter.cost(call),
          DisplayFormat.shorten(call.path("preview").asText(), PROMPT_WIDTH));
    }
    table.print(out);
  }

  private int showConversation(GatewayClient client, JsonNode call) throws CliException {
    if (call.isMissingNode()) {
      throw CliException.local(
          "No model call matches.", "`signalbox models calls` lists the calls.");
    }
    if (!call.hasNonNull("thread")) {
      throw CliException.local(
          "The call " + call.path("id").asText() + " belongs to no thread.",
          call.hasNonNull("run")
              ? "`signalbox runs watch " + call.path("run").asText() + "` shows its run."
              : "The console shows the sessions of agents.");
    }
    List<JsonNode> calls =
        client.getAll("/v1/threads/" + CliPathEncoder.encode(call.path("thread").asText()));
    if (isJsonOutput()) {
      return printItems(calls, "");
    }
    String thread = call.path("thread").asText();
    boolean isLastOnly =
        !id.equals(Optional.of(thread))
            && !calls.isEmpty()
            && calls.getLast().path("id").equals(call.path("id"));
    List<JsonNode> shown = isLastOnly ? keepLastAnswer(calls) : calls;
    shown.forEach(it -> TranscriptFormatter.format(it).forEach(out::println));
    guardrailNotes(client, shown).forEach(it -> out.println(AnsiStyle.YELLOW.apply(it)));
    if (shown.size() < calls.size()) {
      out.println(
          AnsiStyle.DIM.apply(
              "The same messages were sent before. `signalbox calls %s` shows every answer."
                  .formatted(thread)));
    }
    return 0;
  }

  /**
   * Replaces the calls that the last call repeats with one that has their messages and its answer.
   */
  private static List<JsonNode> keepLastAnswer(List<JsonNode> thread) {
    List<JsonNode> calls = new ArrayList<>(thread);
    while (calls.size() > 1 && repeats(calls.getLast(), calls.get(calls.size() - 2))) {
      ObjectNode last = calls.removeLast().deepCopy();
      JsonNode earlier = calls.removeLast();
      for (String field : List.of("continues", "sharedMessages", "addedMessages", "messages")) {
        last.remove(field);
        if (earlier.has(field)) {
          last.set(field, earlier.get(field));
        }
      }
      if (earlier.has("system")) {
        last.putIfAbsent("system", earlier.get("system"));
      }
      calls.add(last);
    }
    return calls;
  }

  /** A call with local tool calls always stays, because its client may have executed them. */
  private static boolean repeats(JsonNode call, JsonNode earlier) {
    return TranscriptFormatter.addsNoMessage(call)
        && call.path("continues").equals(earlier.path("id"))
        && earlier.path("localCalls").isEmpty()
        && call.path("sharedMessages").asInt()
            == earlier.path("sharedMessages").asInt() + earlier.path("addedMessages").asInt();
  }

  /**
   * Describes what guardrails did in the latest runs of the calls, whose stored messages do not
   * show it. Each kind of finding gets one sentence.
   */
  private static List<String> guardrailNotes(GatewayClient client, List<JsonNode> calls) {
    var withRun = calls.reversed().stream().filter(it -> it.hasNonNull("run"));
    List<String> runs = withRun.map(it -> it.path("run").asText()).distinct().toList();
    Set<String> notes = new LinkedHashSet<>();
    boolean isPartial = runs.size() > MAX_RUNS;
    for (String run : runs.subList(0, Math.min(runs.size(), MAX_RUNS))) {
      try {
        String path =
            "/v1/runs/%s/history?modelContent=false&limit=%d"
                .formatted(CliPathEncoder.encode(run), MAX_EVENTS);
        JsonNode events = client.get(path).path("items");
        isPartial |= events.size() == MAX_EVENTS;
        events
            .valueStream()
            .filter(it -> it.path("type").asText().equals("guardrail.found"))
            .flatMap(it -> it.path("data").findParents("guardrail").stream())
            .forEach(it -> notes.add(describe(it)));
      } catch (CliException _) {
        isPartial = true; // The run was deleted, or the caller may read only the thread.
      }
    }
    if (isPartial) {
      notes.add(
          "Not all runs were checked for guardrails, which may have redacted these messages.");
    }
    return List.copyOf(notes);
  }

  private static String describe(JsonNode finding) {
    String stage = finding.path("stage").asText().toLowerCase(Locale.ROOT);
    String action = finding.path("action").asText().toLowerCase(Locale.ROOT);
    return JsonText.fill(
            finding, "The guardrail {guardrail} found {rule} in the %s (%s).", stage, action)
        + (action.equals("redact") && stage.equals("input")
            ? " The provider received a pseudonym, and the original is shown here."
            : "");
  }
}
