package io.signalbox.runtime.activity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalCallDecisions;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.view.ViewQuery.HistoryEvent;
import io.signalbox.runtime.thread.ReportedResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects what a run did from its history: each call with its decision and its outcome, in the
 * form that the REST API documents. It has no side effects.
 */
final class RunActionReader {
  private static final Set<String> FIRST_EVENTS =
      Set.of(
          "tool.requested",
          "tool.refused",
          "tool.called",
          "tool.held",
          "message.sent",
          "run.requested",
          "process.started",
          "event.emitted");

  private final Predicate<HistoryEvent> isWanted;
  private final Map<Long, ObjectNode> actions = new LinkedHashMap<>();
  private final Map<Long, String> responses = new HashMap<>();
  private final Set<String> decidedResponses = new HashSet<>();
  private final Map<String, ObjectNode> unanswered = new HashMap<>();
  private final Map<Long, List<ObjectNode>> localCalls = new HashMap<>();
  private final Map<Long, List<ReportedResult>> localResults = new HashMap<>();

  /** Creates a reader of the calls whose first event passes the test. */
  RunActionReader(Predicate<HistoryEvent> isWanted) {
    this.isWanted = isWanted;
  }

  /** Reads the next event. It returns true, because any later event may change an outcome. */
  boolean read(HistoryEvent event) {
    JsonNode data = event.data();
    long id = data.path("id").asLong();
    if (event.type().equals("model.returned")) {
      readResponse(id, data.at("/outcome/result"));
    } else if (event.type().equals("tool.reported")) {
      readResult(data);
    } else if (!actions.containsKey(id) && beginsAction(event) && isWanted.test(event)) {
      actions.put(id, begin(event));
    }
    if (actions.containsKey(id)) {
      ActionOutcomes.apply(actions.get(id), event);
    }
    return true;
  }

  private static boolean beginsAction(HistoryEvent event) {
    JsonNode data = event.data();
    return switch (event.type()) {
      case "tool.judged" -> data.has("arguments") || data.has("local");
      case "approval.requested" -> data.has("tool") && data.has("terms");
      default ->
          FIRST_EVENTS.contains(event.type())
              && !data.path("kind").asText().equals(CallKind.MODEL.text());
    };
  }

  private ObjectNode begin(HistoryEvent event) {
    JsonNode data = event.data();
    boolean isEvent = event.type().equals("event.emitted");
    String name =
        isEvent
            ? data.at("/event/type").asText()
            : data.path(data.has("target") ? "target" : "tool").asText();
    ObjectNode action =
        Json.object()
            .put("at", event.time().toString())
            .put("kind", kind(event, name))
            .put("name", name)
            .put("decision", "allowed")
            .put("outcome", isEvent ? "succeeded" : "pending");
    JsonNode arguments = isEvent ? data.at("/event/data") : data.path("arguments");
    if (!arguments.isMissingNode() && !data.path("omitted").asText().equals("not-kept")) {
      action.set("arguments", arguments);
    }
    Optional.ofNullable(data.path("session").textValue())
        .map(it -> SessionId.parse(it).agent())
        .filter(it -> !it.isEmpty())
        .ifPresent(it -> action.put("agent", it));
    if (data.path("local").asBoolean()) {
      beginLocal(action, data);
    }
    return action;
  }

  /** A job decides a recalled reply again, and the new decision replaces the earlier one. */
  private void beginLocal(ObjectNode action, JsonNode data) {
    String callId = data.path("callId").asText();
    action.put("id", callId).put("outcome", "noResult");
    List<ObjectNode> ofReply =
        localCalls.computeIfAbsent(data.path("modelCall").asLong(), _ -> new ArrayList<>());
    if (data.path("reviewed").asBoolean() && !callId.isEmpty()) {
      ofReply.removeIf(it -> it.path("id").asText().equals(callId));
    }
    ofReply.add(action);
    unanswered.put(callId.isEmpty() ? action.path("name").asText() : callId, action);
  }

  private static String kind(HistoryEvent event, String name) {
    if (event.data().path("local").asBoolean()) {
      return "localTool";
    }
    if (event.type().equals("event.emitted")) {
      return "event";
    }
    if (event.type().equals("message.sent")
        || name.startsWith("message.")
        || name.equals(InternalTools.SAY)) {
      return "message";
    }
    if (event.type().equals("run.requested")) {
      return "childRun";
    }
    return name.equals(InternalTools.ADD) ? "memoryWrite" : "tool";
  }

  private void readResponse(long id, JsonNode result) {
    for (var response : ModelCallReference.StoredResponse.find(result).stream().toList()) {
      responses.put(id, response.id());
      if (result.has(LocalCallDecisions.FIELD)) {
        decidedResponses.add(response.id());
      }
    }
  }

  private void readResult(JsonNode data) {
    ReportedResult result =
        new ReportedResult(
            data.path("callId").asText(),
            data.path("tool").asText(),
            data.path("isError").asBoolean(),
            MissingNode.getInstance());
    localResults
        .computeIfAbsent(data.path("modelCall").asLong(), _ -> new ArrayList<>())
        .add(result);
    Optional.ofNullable(unanswered.remove(result.id().isEmpty() ? result.name() : result.id()))
        .ifPresent(it -> ActionOutcomes.report(it, result));
  }

  List<ObjectNode> actions() {
    return List.copyOf(actions.values());
  }

  /** Returns the local calls of the replies that the run decided, by their ids in the call log. */
  Map<String, List<ObjectNode>> localCallsByResponse() {
    Map<String, List<ObjectNode>> calls = byResponse(localCalls);
    decidedResponses.forEach(it -> calls.putIfAbsent(it, List.of()));
    return calls;
  }

  /** Returns the results that each model call's request brought, without their content. */
  Map<String, List<ReportedResult>> localResultsByResponse() {
    return byResponse(localResults);
  }

  private <T> Map<String, List<T>> byResponse(Map<Long, List<T>> byModelCall) {
    Map<String, List<T>> found = new HashMap<>();
    byModelCall.forEach(
        (id, list) -> Optional.ofNullable(responses.get(id)).ifPresent(it -> found.put(it, list)));
    return found;
  }
}
