package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.recording.Recording;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads what an agent or a workflow has answered in a recording. It is pure. */
final class RecordedAnswers {
  private static final List<String> CREW_COUNTS = List.of("messages", "tokens", "money");

  private RecordedAnswers() {}

  /**
   * Returns what the agent said in the turns before its last one. A workflow or a single message
   * has no such turns, because its output is all that its caller gets.
   */
  static String earlierTurns(Recording recording, Recording original) {
    if (!Set.of("job", "thread").contains(original.source().kind())
        && original.input().path("messages").size() < 2) {
      return "";
    }
    List<ModelReply> replies =
        recording.modelSteps().flatMap(it -> RecordedMessages.reply(it).stream()).toList();
    int end = replies.size() - 1;
    while (end > 0 && !replies.get(end - 1).toolCalls().isEmpty()) {
      end--;
    }
    return replies.stream()
        .limit(Math.max(end, 0))
        .map(ModelReply::text)
        .filter(it -> !it.isEmpty())
        .collect(Collectors.joining("\n\n"));
  }

  /** Returns whether the last model call is in flight, or its reply asks for tools. */
  static boolean awaitsModel(Recording recording) {
    return recording
        .modelSteps()
        .reduce((_, last) -> last)
        .filter(
            it ->
                it.outcome().isEmpty()
                    || RecordedMessages.reply(it)
                        .filter(reply -> !reply.toolCalls().isEmpty())
                        .isPresent())
        .isPresent();
  }

  /** Returns the final answer, which is an empty text if there is none. */
  static JsonNode answer(Recording recording) {
    JsonNode result = recording.result().filter(it -> !it.isNull()).orElse(TextNode.valueOf(""));
    return recording.steps().stream().anyMatch(it -> it.agent().isPresent())
        ? withoutMetadata(result)
        : result;
  }

  /** The gateway adds usage and counts to the reply of an agent or a crew. They are no answer. */
  private static JsonNode withoutMetadata(JsonNode value) {
    if (value.path("message").isTextual()
        && value.path("metadata").isObject()
        && value.path("toolCalls").isNumber()) {
      ObjectNode said = ((ObjectNode) AgentReplyText.joined(value)).deepCopy();
      said.retain("message", "data", AgentReplyText.EARLIER);
      return said.size() == 1 ? said.path("message") : said;
    }
    if (value.path("ended").isArray()
        && CREW_COUNTS.stream().allMatch(it -> value.path(it).isNumber())) {
      return ((ObjectNode) value).deepCopy().remove(CREW_COUNTS).without("tasks");
    }
    if (value.isArray()) {
      ArrayNode items = Json.MAPPER.createArrayNode();
      value.forEach(it -> items.add(withoutMetadata(it)));
      return items;
    }
    ObjectNode members = Json.object();
    value.forEachEntry((name, member) -> members.set(name, withoutMetadata(member)));
    return value.isObject() ? members : value;
  }

  /** An agent that got no last reply has not finished its work, whatever its effects were. */
  static Optional<ReplayComparison.Divergence> findModelFailure(
      Recording recorded, List<ReplayComparison.Row> rows) {
    if (recorded
        .modelSteps()
        .reduce((_, last) -> last)
        .filter(it -> it.response().isEmpty())
        .isPresent()) {
      return Optional.empty();
    }
    for (int i = rows.size() - 1; i >= 0; i--) {
      ReplayComparison.Row row = rows.get(i);
      if (row.kind().equals("model") && row.replayed().isPresent()) {
        JsonNode call = row.replayed().get();
        return call.has("error")
            ? Optional.of(
                new ReplayComparison.Divergence(
                    i,
                    row.recorded().isPresent() ? "changed" : "added",
                    call.path("model").asText(),
                    "The last model call failed: " + call.path("error").asText(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of()))
            : Optional.empty();
      }
    }
    return Optional.empty();
  }
}
