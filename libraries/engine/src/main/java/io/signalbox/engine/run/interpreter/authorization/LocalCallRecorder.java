package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.LocalCallHolds;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.LocalToolResult;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Journals the local calls of one model call. It uses the events of an agent's tool calls, which
 * earlier versions can read, and bounds the arguments in them.
 *
 * @param keepsContent false if the caller asked that no content be kept
 * @param reviewed whether the events change earlier decisions
 */
record LocalCallRecorder(
    DecisionContext context, TaskExecution modelCall, boolean keepsContent, boolean reviewed) {
  /** The rule of the events that record what a client reported. It gets them into the audit log. */
  private static final String REPORTED_RULE = "client-reported";

  private static final int MAX_ARGUMENT_BYTES = 16 * 1024;
  private static final int EXCERPT_CHARS = 2_000;
  private static final int MAX_NAME_CHARS = 200;
  private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

  /** Records that the call may reach the client. */
  void allowed(long id, LocalToolCall call, PolicyDecision decision) {
    judged(id, call, "allowed", decision, Optional.of(arguments(call)).filter(_ -> keepsContent));
  }

  /** Records that the call does not reach the client. */
  void refused(long id, int index, LocalToolCall call, PolicyDecision.Refused refusal) {
    context.record(
        new RunEvent.ToolRefused(
            id,
            modelCall.id(),
            modelCall.task(),
            JobEventApplier.NO_SESSION,
            LocalCallHolds.callId(index),
            printable(call.name()),
            arguments(call),
            refusal.rule(),
            refusal.reason(),
            Optional.of(facts(call))));
    notes(id, call, "refused", refusal);
  }

  /** Starts the task execution in which the call waits for a person. */
  void held(long id, int index, LocalToolCall call, PolicyDecision.Held held) {
    context.record(
        new RunEvent.ToolRequested(
            id,
            modelCall.id(),
            modelCall.task(),
            JobEventApplier.NO_SESSION,
            LocalCallHolds.callId(index),
            printable(call.name()),
            arguments(call),
            held.rule(),
            Optional.of(facts(call))));
    notes(id, call, "held", held);
  }

  /** Records a result that the client sent with its request. */
  void result(LocalToolResult result) {
    var facts =
        new LocalCallFacts(
            printable(result.id()),
            modelCall.id(),
            result.digest(),
            Optional.empty(),
            Optional.empty(),
            Optional.of(result.isError()),
            false,
            Optional.empty());
    report(result.name().orElse(""), LocalCallFacts.REPORTED, List.of(), Optional.of(facts));
  }

  /** Records that calls or results beyond the limit have no events of their own. */
  void omitted(int count, String what) {
    String note = "%d further local %s are not listed.".formatted(count, what);
    report("", "omitted", List.of(note), Optional.empty());
  }

  private void report(
      String tool, String verdict, List<String> notes, Optional<LocalCallFacts> facts) {
    long id = context.nextSeq();
    String name = printable(tool);
    context.record(
        new RunEvent.CallJudged(
            id, modelCall.task(), name, verdict, REPORTED_RULE, notes, Optional.empty(), facts));
  }

  private void notes(long id, LocalToolCall call, String verdict, PolicyDecision decision) {
    if (!decision.notes().isEmpty()) {
      judged(id, call, verdict, decision, Optional.empty());
    }
  }

  private void judged(
      long id,
      LocalToolCall call,
      String verdict,
      PolicyDecision decision,
      Optional<JsonNode> arguments) {
    String name = printable(call.name());
    List<String> notes = decision.notes().stream().map(it -> it.rule() + " " + it.text()).toList();
    var facts = Optional.of(facts(call));
    context.record(
        new RunEvent.CallJudged(
            id, modelCall.task(), name, verdict, decision.rule(), notes, arguments, facts));
  }

  private LocalCallFacts facts(LocalToolCall call) {
    return new LocalCallFacts(
        printable(call.id()),
        modelCall.id(),
        JsonHashes.of(call.arguments()),
        call.workingDirectory().filter(_ -> keepsContent),
        omission(call),
        Optional.empty(),
        reviewed,
        call.namespace().map(LocalCallRecorder::printable));
  }

  private Optional<String> omission(LocalToolCall call) {
    if (!keepsContent) {
      return Optional.of(LocalCallFacts.NOT_KEPT);
    }
    return call.defect()
        .map(_ -> LocalCallFacts.UNREADABLE)
        .or(() -> Optional.of(LocalCallFacts.SHORTENED).filter(_ -> isLarge(call.arguments())));
  }

  /** Shortens the long arguments first, so that a file's path survives its content. */
  private JsonNode arguments(LocalToolCall call) {
    if (!keepsContent) {
      return Json.object();
    }
    if (!isLarge(call.arguments())) {
      return call.arguments();
    }
    ObjectNode shortened = Json.object();
    call.arguments().properties().forEach(it -> shortened.set(it.getKey(), excerpt(it.getValue())));
    return isLarge(shortened)
        ? Json.object().set(LocalToolCall.INPUT, excerpt(call.arguments()))
        : shortened;
  }

  private static JsonNode excerpt(JsonNode value) {
    String text = value.isTextual() ? value.textValue() : value.toString();
    return text.length() > EXCERPT_CHARS ? TextNode.valueOf(shorten(text, EXCERPT_CHARS)) : value;
  }

  private static boolean isLarge(JsonNode arguments) {
    return JsonSizeEstimator.estimate(arguments, MAX_ARGUMENT_BYTES) > MAX_ARGUMENT_BYTES;
  }

  /** Bounds a name or an id, which the model has written. */
  static String printable(String name) {
    return CONTROL.matcher(shorten(name, MAX_NAME_CHARS)).replaceAll("\ufffd");
  }

  private static String shorten(String text, int max) {
    if (text.length() <= max) {
      return text;
    }
    return text.substring(0, Character.isHighSurrogate(text.charAt(max - 1)) ? max - 1 : max) + "…";
  }
}
