package io.signalbox.http.mcp;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.runs.ApprovalIds;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunApprovalReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.view.Views;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a client what a federated server answered: an error result with all its parts, a request to
 * open a URL, and links that can be read through the gateway. It adds an approver's edit to any
 * tool's result. Methods block.
 */
record McpServerResponses(ModuleClients modules, McpCatalog catalog) {

  /** Completes the response that was built from a run's output or error. */
  JsonNode complete(McpCall request, RunView run, JsonNode response) {
    if (run.waitingFor().stream().anyMatch(it -> it.kind().equals("outcome"))
        && response.at("/result/content/0") instanceof ObjectNode first) {
      findLast(request.call(), run, it -> it.type().equals("tool.unknown"))
          .map(it -> "\nIt may have taken effect: " + it.path("why").asText())
          .ifPresent(it -> first.put("text", first.path("text").asText() + it));
    }
    JsonNode original = loadErrorResponse(request.call(), run);
    return original.has("error") && mayOpenUrl(request)
        ? askToOpenUrl(request, original.path("error"))
        : withEdit(request.call(), run, withResult(request.call(), run, response, original));
  }

  /** Completes the description of an ended task. */
  JsonNode completeTask(ApiCall call, RunView run, JsonNode task) {
    return withEdit(call, run, withResult(call, run, task, loadErrorResponse(call, run)));
  }

  /** Tells the client of approvers' edits, whether the call then succeeded or not. */
  private JsonNode withEdit(ApiCall call, RunView run, JsonNode envelope) {
    JsonNode result = envelope.path("result");
    if (run.edits().isEmpty() || !result.has("content")) {
      return envelope;
    }
    var reader = new RunApprovalReader(modules, call);
    // The arguments of a direct call are the client's own, so it needs no right to read them.
    boolean isDirect = !McpCatalog.isIndirect(McpTasks.toolName(run));
    Map<Boolean, List<String>> byOwnership =
        run.edits().stream()
            .collect(
                Collectors.partitioningBy(
                    it -> isDirect && ApprovalIds.runOf(call.tenant(), it).id().equals(run.id())));
    JsonNode noted =
        byOwnership.getOrDefault(true, List.of()).reversed().stream()
            .findFirst()
            .flatMap(reader::findArguments)
            .map(it -> JobToolResults.withEdit(result, it))
            .orElse(result);
    var others = reader.findEdits(byOwnership.getOrDefault(false, List.of()));
    return Json.object()
        .<ObjectNode>setAll((ObjectNode) envelope)
        .set("result", JobToolResults.withEdits(noted, others));
  }

  private JsonNode withResult(ApiCall call, RunView run, JsonNode envelope, JsonNode original) {
    if (!envelope.has("result") || !callsServer(run)) {
      return envelope;
    }
    ObjectNode copy = envelope.deepCopy();
    if (original.path("result").deepCopy() instanceof ObjectNode whole) {
      ObjectNode meta =
          whole.get("_meta") instanceof ObjectNode own ? own : whole.putObject("_meta");
      envelope.at("/result/_meta").forEachEntry(meta::set);
      if (whole.path("content").isEmpty()) {
        whole.set("content", envelope.at("/result/content"));
      }
      copy.set("result", whole);
    }
    rewriteLinks(call, run, copy.path("result"));
    return copy;
  }

  /** The runs for prompts and resources have no tool's name among their labels. */
  private static boolean callsServer(RunView run) {
    return McpTasks.isRaw(run.labels()) || McpTasks.toolName(run).isEmpty();
  }

  private void rewriteLinks(ApiCall call, RunView run, JsonNode result) {
    var ofMessages = result.path("messages").valueStream().map(it -> it.path("content"));
    Stream<JsonNode> blocks = Stream.concat(result.path("content").valueStream(), ofMessages);
    Stream<JsonNode> contents = blocks.map(it -> it.has("resource") ? it.path("resource") : it);
    List<JsonNode> links = contents.filter(it -> it.path("uri").isTextual()).toList();
    if (links.isEmpty()) {
      return;
    }
    McpFederatedOffers offers = join(catalog.offers(call));
    var tool = join(catalog.view(call)).tool(run.input().path("tool").asText());
    String server = tool.map(it -> it.body().at("/config/server").asText()).orElse("");
    links.forEach(
        it -> ((ObjectNode) it).put("uri", offers.linkUri(server, it.path("uri").asText())));
  }

  /** A run's error has only the text, so the response is read from the outcome of its last call. */
  private JsonNode loadErrorResponse(ApiCall call, RunView run) {
    if (run.status() != RunStatus.FAULTED || !callsServer(run)) {
      return Json.object();
    }
    JsonNode response =
        findLast(call, run, it -> it.data().path("outcome").isObject())
            .map(it -> it.path("outcome"))
            .map(it -> (it.has("answer") ? it.path("answer") : it).path("response"))
            .orElseGet(Json::object);
    return join(modules.blobInliner().blobs().resolve(call.tenant(), response));
  }

  private Optional<JsonNode> findLast(
      ApiCall call, RunView run, Predicate<Views.HistoryEvent> matches) {
    return new RunApprovalReader(modules, call)
        .findLast(new RunId(call.tenant(), run.id()), matches);
  }

  /** A user who has just declined is not asked again. */
  private static boolean mayOpenUrl(McpCall request) {
    Stream<JsonNode> responses = request.params().path("inputResponses").valueStream();
    return request.begun().capabilities().path("elicitation").has("url")
        && responses.allMatch(it -> it.path("action").asText().equals("accept"));
  }

  /** The stateless revision has no such error. Its client repeats the call after the input. */
  private static JsonNode askToOpenUrl(McpCall request, JsonNode error) {
    JsonNode elicitations = error.at("/data/elicitations");
    if (!request.isStateless() || elicitations.isEmpty()) {
      return McpJsonRpc.error(request.id(), error.path("code").asInt(), "").set("error", error);
    }
    ObjectNode result = Json.object().put("resultType", "input_required");
    ObjectNode inputs = result.putObject("inputRequests");
    for (JsonNode params : elicitations) {
      ObjectNode input = inputs.putObject("url-" + inputs.size());
      input.put("method", "elicitation/create").set("params", params);
    }
    return McpJsonRpc.result(request.id(), result);
  }
}
