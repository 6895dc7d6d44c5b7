package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the steps of a recording for people, in one form for all model APIs. It is pure. */
final class StepSummaries {
  private static final int MAX_EXCERPT = 160;
  private static final int CONTEXT_LENGTH = 60;

  static ObjectNode of(Recording recording, int index) {
    RecordedStep step = recording.steps().get(index);
    ObjectNode summary = Json.object().put("index", index).put("latencyMs", step.latencyMs());
    step.agent().ifPresent(it -> summary.put("agent", it));
    step.match().ifPresent(it -> summary.set("match", Json.tree(it)));
    switch (step.outcome().orElse(null)) {
      case Outcome.Failed it -> summary.put("error", it.detail());
      case Outcome.Unknown it -> summary.put("error", it.detail());
      case Outcome.Succeeded it when step instanceof RecordedStep.ToolStep ->
          summary.set("result", it.result());
      case Outcome.Succeeded _, Outcome.Absent _ -> {}
      case null -> {}
    }
    switch (step) {
      case RecordedStep.ModelStep it -> addModel(summary, it);
      case RecordedStep.ToolStep it -> {
        summary.put("tool", it.tool()).set("arguments", it.arguments());
        it.approval().ifPresent(approval -> summary.set("approval", Json.tree(approval)));
        it.refusedBy().ifPresent(rule -> summary.put("refusedBy", rule));
        if (it.local()) {
          summary.put("local", true);
        }
      }
    }
    return summary;
  }

  private static void addModel(ObjectNode summary, RecordedStep.ModelStep step) {
    summary.put("model", step.model()).put("costMicros", step.usage().costMicros());
    ObjectNode added = Json.object();
    step.request().fields().ifPresent(it -> added.setAll((ObjectNode) it));
    added.remove(List.of("tools", "tool_choice", "toolConfig"));
    if (!step.request().messages().isEmpty()) {
      added.putArray(step.api().messagesField()).addAll(step.request().messages());
    }
    ArrayNode messages = summary.putArray("messages");
    for (JsonNode it : RequestFeatures.chatMessages(step.api(), added)) {
      String role = it.path("role").asText();
      boolean isRepeated = step.request().shared() > 0 && role.equals("assistant");
      if (!role.equals("tool") && !isRepeated) {
        messages.addObject().put("role", role).put("text", ChatFormat.text(it.path("content")));
      }
    }
    Optional<ModelReply> reply = RecordedMessages.reply(step);
    summary.put("text", reply.map(ModelReply::text).orElse(""));
    ArrayNode calls = summary.putArray("toolCalls");
    for (ContentBlock.ToolCall it : reply.map(ModelReply::toolCalls).orElse(List.of())) {
      JsonNode arguments = ChatFormat.arguments(TextNode.valueOf(it.arguments()));
      calls.addObject().put("name", it.name()).set("arguments", arguments);
    }
  }

  /** Returns a digest that is equal for the model steps of one agent that have the same reply. */
  static String replyDigest(ObjectNode summary) {
    ArrayNode parts =
        Json.MAPPER.createArrayNode().add(summary.path("agent").asText()).add(summary.get("text"));
    summary.path("toolCalls").forEach(it -> parts.add(it.get("arguments")));
    return JsonDigest.of(parts);
  }

  /** Returns one sentence about a tool row that differs. */
  static String sentence(ReplayComparison.Row row, String tool) {
    JsonNode call = row.replayed().or(row::recorded).orElseThrow();
    String arguments = excerpt(Optional.of(call.path("arguments")));
    return switch (row.status()) {
      case "added" -> "The replay also calls %s with %s.".formatted(tool, arguments);
      case "missing" ->
          "The replay does not call %s with %s%s."
              .formatted(tool, arguments, call.has("approval") ? ", which needed an approval" : "");
      default ->
          "The call of %s %s: %s."
              .formatted(
                  row.changes().stream().anyMatch(it -> isOrderWithin(tool, it))
                      ? tool + " with " + arguments
                      : tool,
                  row.status().equals("reworded") ? "is only reworded" : "differs",
                  row.changes().stream()
                      .sorted(
                          Comparator.comparing(it -> it.kind().equals(ArgumentComparator.WORDING)))
                      .limit(3)
                      .map(StepSummaries::clause)
                      .collect(Collectors.joining("; ")));
    };
  }

  /** Returns one sentence about a value of a call, or of the final answer, that is different. */
  static String sentence(String tool, ExactComparator.Difference difference) {
    Optional<JsonNode> before =
        Optional.of(difference.recorded()).filter(it -> !it.isMissingNode());
    Optional<JsonNode> now = Optional.of(difference.replayed()).filter(it -> !it.isMissingNode());
    var subject = tool.equals(TextDifference.ANSWER) ? "The final answer" : "The call of " + tool;
    var place = difference.path().isEmpty() ? "the value" : difference.path().substring(1);
    return "%s differs: %s was %s and is now %s."
        .formatted(subject, place, excerpt(before, now), excerpt(now, before));
  }

  private static String clause(ReplayComparison.Change change) {
    return switch (change.kind()) {
      case "approval" ->
          change.replayed().isEmpty() ? "its approval is skipped" : "it now needs an approval";
      case "policy" ->
          change.replayed().isEmpty()
              ? "it is no longer denied"
              : "it is now denied by " + excerpt(change.replayed());
      case "order" -> "it now comes before " + change.recorded().orElseThrow().asText();
      default ->
          "%s was %s and is now %s%s"
              .formatted(
                  change.path().isEmpty() ? "the input" : change.path().substring(1),
                  excerpt(change.recorded(), change.replayed()),
                  excerpt(change.replayed(), change.recorded()),
                  isRegroupedKey(change) ? ", which changes the calls that share a key" : "");
    };
  }

  private static boolean isRegroupedKey(ReplayComparison.Change change) {
    return change.kind().equals("value")
        && change.recorded().isPresent()
        && change.replayed().isPresent()
        && GeneratedValues.isIdempotencyKey(
            change.path().substring(change.path().lastIndexOf('/') + 1));
  }

  private static boolean isOrderWithin(String tool, ReplayComparison.Change change) {
    return change.kind().equals("order")
        && change.recorded().orElseThrow().asText().startsWith(tool + " with ");
  }

  /** Names a call by its tool, and also by its arguments if the other call has the same tool. */
  static String name(IndexedCall call, IndexedCall other) {
    boolean isSameTool = call.tool().equals(other.tool());
    return call.step().tool()
        + (isSameTool ? " with " + excerpt(Optional.of(call.step().arguments())) : "");
  }

  /** Quotes a long value from shortly before its first difference from the other one. */
  private static String excerpt(Optional<JsonNode> value, Optional<JsonNode> other) {
    String text = value.map(JsonNode::toString).orElse("absent");
    int common = Strings.commonPrefix(text, other.map(JsonNode::toString).orElse("")).length();
    String rest =
        common < MAX_EXCERPT - CONTEXT_LENGTH
            ? text
            : "..." + text.substring(text.offsetByCodePoints(common, -CONTEXT_LENGTH / 2));
    return Ascii.truncate(rest, MAX_EXCERPT, "...");
  }

  private static String excerpt(Optional<JsonNode> value) {
    return excerpt(value, Optional.empty());
  }
}
