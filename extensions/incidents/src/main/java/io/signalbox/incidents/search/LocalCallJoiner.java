package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.codec.LocalCallFormats;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.modelcall.store.ReportedResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Adds {@code localCalls} to the calls of a transcript. Each has its arguments from the reply, its
 * decision from the journal, and its result from a later request. It serves one page, and blocks.
 */
final class LocalCallJoiner {
  static final String FIELD = "localCalls";

  private static final int MAX_RESULT_LENGTH = 16_000;

  private final RunEventScanner scanner;
  private final Set<String> readRuns = new HashSet<>();
  private final Map<String, List<ObjectNode>> decisions = new HashMap<>();
  private final Map<String, List<ReportedResult>> recordedResults = new HashMap<>();

  /** The local calls that have no result yet, oldest first. */
  private final List<OpenCall> open = new ArrayList<>();

  private record OpenCall(String modelCall, ObjectNode call) {}

  LocalCallJoiner(RunEventScanner scanner) {
    this.scanner = scanner;
  }

  /** Reads the next call of the thread, and adds the local calls of its reply to it. */
  void add(ObjectNode item) {
    addResultsOf(item);
    var format = ModelApi.parse(item.path("api").asText());
    List<LocalToolCall> requested =
        format.map(api -> LocalCallFormats.calls(api, item.path("response"))).orElse(List.of());
    if (requested.isEmpty() && isKept(item)) {
      return;
    }
    readJournal(item);
    String id = item.path("id").asText();
    List<ObjectNode> calls =
        decisions.containsKey(id)
            ? withWholeArguments(decisions.get(id), requested)
            : requested.stream().map(it -> unrecorded(it, item)).toList();
    for (ObjectNode call : calls) {
      item.withArrayProperty(FIELD).add(call.put("local", true).put("reportedBy", "client"));
      if (Set.of("allowed", "approved", "unrecorded").contains(call.path("decision").asText())) {
        open.add(new OpenCall(id, call));
      }
    }
  }

  boolean awaitsResults() {
    return !open.isEmpty();
  }

  /** Gives earlier calls the results that this call's request brought. */
  private void addResultsOf(ObjectNode item) {
    if (open.isEmpty()) {
      return;
    }
    String continued = item.path("continues").asText();
    for (ReportedResult result : resultsOf(item)) {
      List<OpenCall> matching = open.stream().filter(it -> answers(result, it.call())).toList();
      if (!matching.isEmpty()) {
        // Ids repeat between turns and branches, so the call that is continued comes first.
        boolean isContinued = matching.stream().anyMatch(it -> it.modelCall().equals(continued));
        String modelCall = isContinued ? continued : matching.getLast().modelCall();
        var first = matching.stream().filter(it -> it.modelCall().equals(modelCall)).findFirst();
        OpenCall answered = first.orElseThrow();
        open.remove(answered);
        RunActionReader.report(answered.call(), result);
        answered.call().set("result", describe(result, item));
      }
    }
  }

  private static boolean answers(ReportedResult result, JsonNode call) {
    String id = call.path("id").asText();
    boolean lacksId = id.isEmpty() || result.id().isEmpty();
    return lacksId ? result.name().equals(call.path("name").asText()) : result.id().equals(id);
  }

  private List<ReportedResult> resultsOf(ObjectNode item) {
    if (isKept(item)) {
      return ReportedResult.findNewIn(item.path("messages"));
    }
    readJournal(item);
    return recordedResults.getOrDefault(item.path("id").asText(), List.of());
  }

  private static ObjectNode describe(ReportedResult result, ObjectNode item) {
    ObjectNode json =
        Json.object()
            .put("call", item.path("id").asText())
            .put("at", item.path("startedAt").asText())
            .put("isError", result.isError());
    JsonNode content = result.content();
    if (JsonSizeEstimator.estimate(content, MAX_RESULT_LENGTH) > MAX_RESULT_LENGTH) {
      return json.put("content", Excerpts.of(content, MAX_RESULT_LENGTH)).put("shortened", true);
    }
    return content.isMissingNode() ? json : json.set("content", content);
  }

  private static boolean isKept(ObjectNode item) {
    return item.path("content").asText().equals("kept");
  }

  private void readJournal(ObjectNode item) {
    String run = item.path("run").asText();
    if (!run.isEmpty() && readRuns.add(run)) {
      RunActionReader reader = new RunActionReader();
      // A call whose decision cannot be read is shown as unrecorded.
      var _ = scanner.readCalls(run, LocalCallJoiner::concernsLocalCalls, reader);
      decisions.putAll(reader.localCallsByResponse());
      recordedResults.putAll(reader.localResultsByResponse());
    }
  }

  private static boolean concernsLocalCalls(RunEvent event) {
    return switch (event) {
      case RunEvent.ToolRequested it -> it.local().isPresent();
      case RunEvent.ToolRefused it -> it.local().isPresent();
      case RunEvent.CallJudged it -> it.local().isPresent();
      case RunEvent.CallSettled it -> it.settledBy().equals(CallKind.MODEL.text());
      case RunEvent.ApprovalRequested _, RunEvent.ApprovalDecided _ -> true;
      case RunEvent.ApprovalExpired _, RunEvent.TaskCancelled _ -> true;
      default -> false;
    };
  }

  /** The journal shortens long arguments, and it has no entry for a job's gateway tools. */
  private static List<ObjectNode> withWholeArguments(
      List<ObjectNode> recorded, List<LocalToolCall> requested) {
    Map<LocalToolCall, Integer> unused = new IdentityHashMap<>();
    requested.forEach(it -> unused.put(it, unused.size()));
    for (ObjectNode call : recorded) {
      requested.stream()
          .filter(unused::containsKey)
          .filter(it -> it.id().equals(call.path("id").asText()))
          .filter(it -> it.name().equals(call.path("name").asText()))
          .findFirst()
          .ifPresent(it -> call.put("index", unused.remove(it)).set("arguments", it.arguments()));
    }
    return recorded;
  }

  private static ObjectNode unrecorded(LocalToolCall call, ObjectNode item) {
    return Json.object()
        .put("at", item.path("startedAt").asText())
        .put("kind", "localTool")
        .put("id", call.id())
        .put("name", call.name())
        .put("decision", "unrecorded")
        .put("outcome", "noResult")
        .set("arguments", call.arguments());
  }
}
