package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.MessageArguments;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a handoff for the agents and workflows that read its result. All methods are pure.
 *
 * <p>The sender learns which tools its successors called, but neither arguments nor results,
 * because it may not be allowed to see them.
 */
final class HandoffResults {
  /** The field of a handoff's result if a workflow decides which agent continues. */
  static final String HANDED_TO = "handedTo";

  static final String ANSWERED_BY = "answeredBy";
  static final String CALLS = "calls";
  private static final int MAX_CALLS = 40;

  /** Returns the text and the note of a handoff as one message that does not repeat itself. */
  static String join(String text, String note) {
    if (text.isBlank() || note.contains(text)) {
      return note;
    }
    return text.endsWith(note) ? text : text + "\n\n" + note;
  }

  /** Lists the calls of an agent that was handed a message, and those of its successors. */
  static List<String> listCalls(AgentExchange exchange) {
    var received = exchange.received();
    Stream<String> own =
        exchange.settled().stream()
            .filter(it -> !exchange.endsTurn(it.call().tool()))
            // A model can invent a name, and with it any text.
            .filter(
                it -> received.tools().stream().anyMatch(t -> t.name().equals(it.call().tool())))
            .map(
                it ->
                    "%s called %s: %s"
                        .formatted(received.agent().name(), it.call().tool(), status(it.outcome())))
            .collect(Collectors.groupingBy(it -> it, LinkedHashMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .map(it -> it.getKey() + (it.getValue() == 1 ? "" : " (" + it.getValue() + " times)"));
    Stream<String> successors =
        exchange.settled().stream()
            .filter(it -> it.call().tool().equals(InternalTools.HANDOFF))
            .flatMap(AgentExchange.Settled::result)
            .filter(it -> it.path(CALLS).isArray())
            .flatMap(it -> it.path(CALLS).valueStream().map(JsonNode::asText));
    List<String> all = Stream.concat(own, successors).toList();
    return all.size() <= MAX_CALLS
        ? all
        : Stream.concat(all.stream().limit(MAX_CALLS - 1), Stream.of("Further calls are left out."))
            .toList();
  }

  static String status(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded _ -> "succeeded";
      case Outcome.Failed _, Outcome.Absent _ -> "failed";
      case Outcome.Unknown _ -> "outcome unknown";
    };
  }

  /** Returns the agent whose reply is the result of a handoff with these arguments. */
  static String answeredBy(JsonNode arguments, JsonNode result) {
    return result.path(ANSWERED_BY).asText(MessageArguments.read(arguments).recipient());
  }

  /** Returns the part of a handoff's result that the sender sees in later turns. */
  static JsonNode toRemember(JsonNode arguments, JsonNode result) {
    ObjectNode kept = Json.object();
    if (result.has(HANDED_TO)) {
      return kept;
    }
    kept.put(ANSWERED_BY, answeredBy(arguments, result))
        .put("note", "That agent wrote the reply of this turn.");
    return result.has(CALLS) ? kept.set(CALLS, result.get(CALLS)) : kept;
  }
}
