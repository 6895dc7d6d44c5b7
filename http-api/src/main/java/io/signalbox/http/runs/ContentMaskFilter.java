package io.signalbox.http.runs;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse.JsonResponse;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Masks recognized credentials in the JSON responses that show stored content, whoever reads them.
 * The reply to a caller's own call and the output of its own run stay as they are, because programs
 * act on them. Streams and exports that are no JSON document mask their own items.
 *
 * <p>The plain credentials of a run's workflow are masked too, unless the caller may write all
 * workflows. Large values must have been inlined before.
 */
public record ContentMaskFilter(ModuleClients modules) {
  private static final Pattern CONTENT_ROUTES =
      Pattern.compile(
          "/v1/(runs|approvals|threads|model-calls|model-comparisons|evaluations|incidents|memory"
              + "|search|mailboxes|dead-letters|affected-runs|policies/replay|audit/report|suites/\\{name}/cases"
              + "|unknown-outcomes"
              + "|(agents|crews)/\\{name}/sessions)(/.*)?|/v1/audit|/jobs/\\{job}/(recording|comparison)");

  /** These routes answer a caller's own message, hand out a trial's task, or serve a feed. */
  private static final Pattern EXCEPTIONS = Pattern.compile(".*/(messages|start|events|words)");

  /** The gateway writes these fields itself, so they need no search. */
  private static final Set<String> TIMES = Set.of("startedAt", "endedAt");

  /** The lists whose items each belong to a run. */
  private static final Set<String> LISTS =
      Set.of(
          "/v1/runs",
          "/v1/approvals",
          "/v1/dead-letters",
          "/v1/affected-runs",
          "/v1/audit",
          "/v1/unknown-outcomes");

  /** The routes that show the requests of calls, whose settings are masked by their names too. */
  private static final Set<String> WITH_REQUESTS =
      Set.of(
          "/v1/runs/{id}/history", "/v1/runs/{id}/diagnosis", "/v1/audit", "/v1/unknown-outcomes");

  /** The routes whose content cannot be traced to a workflow. */
  private static final Set<String> WITHOUT_RUN = Set.of("/v1/blobs/{digest}", "/v1/audit/report");

  /** Searching this much text costs less than a switch to another thread. */
  private static final int MAX_SHORT_LENGTH = 500;

  /** More text than this is searched in the {@link ComputePool}. */
  private static final int MAX_INLINE_LENGTH = 32_000;

  /** Returns the response with its credentials masked. */
  public CompletionStage<JsonResponse> mask(ApiCall call, JsonResponse response) {
    JsonNode body = response.body().orElseThrow();
    CompletionStage<JsonNode> masked =
        showsRuns(call) ? maskWorkflows(call, body) : completedStage(body);
    if (showsContent(call.endpoint().pattern())) {
      long length = textLength(body);
      UnaryOperator<JsonNode> search =
          it ->
              length <= MAX_INLINE_LENGTH
                  ? maskRecognized(call, it)
                  : ComputePool.SHARED.callOrRefuse(
                      call.tenant(), ComputePool.TIMEOUT, () -> maskRecognized(call, it));
      Executor thread = length <= MAX_SHORT_LENGTH ? Runnable::run : Thread::startVirtualThread;
      masked = masked.thenApplyAsync(search, thread);
    }
    return masked.thenApply(response::withBody);
  }

  private static long textLength(JsonNode value) {
    long length = value.isTextual() ? value.textValue().length() : 1;
    for (JsonNode child : value) {
      length += textLength(child);
    }
    return length;
  }

  private static boolean showsContent(String route) {
    return CONTENT_ROUTES.matcher(route).matches() && !EXCEPTIONS.matcher(route).matches();
  }

  private static JsonNode maskRecognized(ApiCall call, JsonNode body) {
    // Nodes of earlier versions report no owner, and do not mask the output either.
    boolean isOwnRun =
        call.endpoint().pattern().startsWith("/v1/runs")
            && body.has("digest")
            && body.at("/owner/principal").asText(call.caller().id()).equals(call.caller().id());
    if (!(body instanceof ObjectNode object)) {
      return CredentialMasker.mask(body);
    }
    ObjectNode masked = Json.object();
    for (var field : object.properties()) {
      String name = field.getKey();
      JsonNode value = field.getValue();
      boolean isPlain = RunCredentialMask.IDENTIFYING_FIELDS.contains(name) || TIMES.contains(name);
      boolean isKept = (value.isTextual() && isPlain) || (isOwnRun && name.equals("output"));
      ObjectNode named = Json.object().set(name, value);
      masked.set(name, isKept ? value : CredentialMasker.mask(named).path(name));
    }
    return masked;
  }

  private static boolean showsRuns(ApiCall call) {
    String route = call.endpoint().pattern();
    return (LISTS.contains(route)
            || WITHOUT_RUN.contains(route)
            || call.endpoint().owners().concernsRun()
            || route.equals("/v1/approvals/{id}"))
        && RunCredentialMask.appliesTo(call);
  }

  private CompletionStage<JsonNode> maskWorkflows(ApiCall call, JsonNode body) {
    String route = call.endpoint().pattern();
    if (WITHOUT_RUN.contains(route)) {
      return CompletableFuture.completedStage(RunCredentialMask.BY_NAME.apply(body));
    }
    if (LISTS.contains(route) && body.has("items")) {
      return maskItems(call, body);
    }
    CompletionStage<JsonNode> masked = load(call, body).thenApply(it -> apply(call, it, body));
    // An error would make the client repeat a request that has taken effect.
    return call.endpoint().method().equals("GET")
        ? masked
        : masked.exceptionally(_ -> withoutContent(body));
  }

  private CompletionStage<RunCredentialMask> load(ApiCall call, JsonNode body) {
    if (body.has("digest") && body.path("workflow").isObject()) {
      return RunCredentialMask.load(
          modules,
          call,
          Json.MAPPER.convertValue(body.get("workflow"), WorkflowRef.class),
          Optional.ofNullable(body.path("parent").path("run").textValue()));
    }
    String run =
        call.endpoint().owners().concernsRun() ? call.path("id") : body.path("run").asText();
    return RunCredentialMask.load(modules, call, new RunId(call.tenant(), run));
  }

  private CompletionStage<JsonNode> maskItems(ApiCall call, JsonNode page) {
    String field = call.endpoint().pattern().equals("/v1/runs") ? "id" : "run";
    List<String> runs =
        page.get("items").valueStream().map(it -> it.path(field).asText()).distinct().toList();
    return RunCredentialMask.loadAll(modules, call, runs)
        .thenApply(
            masks -> {
              ObjectNode copy = Json.object().setAll((ObjectNode) page);
              ArrayNode items = copy.putArray("items");
              for (JsonNode item : page.get("items")) {
                items.add(apply(call, masks.apply(item.path(field).asText()), item));
              }
              return copy;
            });
  }

  private static JsonNode apply(ApiCall call, RunCredentialMask mask, JsonNode value) {
    return WITH_REQUESTS.contains(call.endpoint().pattern())
        ? mask.apply(value)
        : mask.applyToValues(value);
  }

  private static JsonNode withoutContent(JsonNode body) {
    ObjectNode copy = Json.object().<ObjectNode>setAll((ObjectNode) body);
    String notice = "The request succeeded, but its details could not be loaded. Get them again.";
    return copy.retain(RunCredentialMask.IDENTIFYING_FIELDS).put("notice", notice);
  }
}
