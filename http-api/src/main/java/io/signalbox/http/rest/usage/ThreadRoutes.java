package io.signalbox.http.rest.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ThreadActivity;
import io.signalbox.text.credential.CredentialMasker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The routes for the call log and for threads. They show only the caller's namespaces, and the
 * owners that it may see. A caller without the permission sees its own.
 */
public record ThreadRoutes(CallLog log, ThreadActivity activity) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/model-calls", this::listCalls)
            .ownOr("model-call:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/threads", this::listThreads)
            .ownOr("thread:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/threads/{id}", this::transcript)
            .ownOr("thread:read", OwnerRule.HANDLER)
            .inAnyNamespace());
  }

  static CallLog.Visibility visibility(ApiCall call) {
    return call.isLimitedToOwn()
        ? new CallLog.Visibility(call.tenant(), Optional.empty(), call.visibility())
        : CallLog.Visibility.of(call.caller(), call.permission());
  }

  private static CallLog.PageRequest page(ApiCall call) {
    return new CallLog.PageRequest(QueryParameters.limit(call), QueryParameters.cursor(call));
  }

  private ApiResponse listCalls(ApiCall call) {
    CallLog.CallFilter filter = new CallFilterParameters(call).forCalls();
    var request =
        QueryParameters.listRequest(
            call, "startedAt", "costMicros", "latencyMs", "inputTokens", "outputTokens");
    CallLog.Page page = log.listCalls(visibility(call), filter, request);
    new PromptPreviews(log, call).addToCalls(page.items());
    return ListResponses.withTotal(
        QueryParameters.pageResponse(page.items(), page.nextCursor()), page.total());
  }

  private ApiResponse listThreads(ApiCall call) {
    CallLog.CallFilter filter = new CallFilterParameters(call).forThreads();
    CallLog.Page page = log.listThreads(visibility(call), filter, page(call));
    new PromptPreviews(log, call).addToThreads(page.items());
    return QueryParameters.pageResponse(page.items(), page.nextCursor());
  }

  /** A cursor takes precedence, so that a client can keep its other parameters while it pages. */
  private static Optional<CallLog.ThreadStart> start(ApiCall call) {
    if (QueryParameters.cursor(call).isPresent()) {
      return Optional.empty();
    }
    if (call.query("offset").isPresent()) {
      long calls = QueryParameters.number(call, "offset", 0, 0, Integer.MAX_VALUE);
      return Optional.of(new CallLog.ThreadStart.Offset(calls));
    }
    return call.query("around").map(CallLog.ThreadStart.Around::new);
  }

  private ApiResponse transcript(ApiCall call) {
    String id = call.path("id");
    String caller = call.caller().id();
    Optional<CallLog.ThreadPosition> position =
        start(call).flatMap(it -> log.seekThread(visibility(call), id, caller, it));
    var positioned =
        position.map(it -> new CallLog.PageRequest(QueryParameters.limit(call), it.cursor()));
    CallLog.PageRequest page = positioned.orElseGet(() -> page(call));
    var found = activity.readThread(visibility(call), id, caller, page);
    CallLog.Transcript transcript =
        found.orElseThrow(() -> ProblemException.notFound("There is no thread " + id + "."));
    call.noteReading(transcript.owner(), "thread", transcript.thread().path("id").asText());
    ObjectNode body = Json.object().setAll(transcript.thread());
    position.ifPresent(it -> body.put("offset", it.offset()));
    body.putArray("items").addAll(transcript.calls().items());
    transcript.calls().nextCursor().ifPresent(it -> body.put("nextCursor", it));
    return new ApiResponse.JsonResponse(200, body);
  }

  /**
   * Adds one line of the prompt to the items of a list whose threads the caller could read without
   * an audit. Methods block.
   */
  private record PromptPreviews(CallLog log, ApiCall call) {
    private static final String PERMISSION = "thread:read";
    private static final int MAX_LENGTH = 120;

    /** A credential that begins in the preview ends within this many characters. */
    private static final int MASKED_LENGTH = 8_192;

    private static final Pattern SPACE = Pattern.compile("[\\s\\p{Cc}\\p{Zl}\\p{Zp}]+");

    /** A call that only adds tool results has the line with which its thread began. */
    void addToCalls(List<ObjectNode> items) {
      List<ObjectNode> shown = readable(items).stream().filter(it -> it.has("thread")).toList();
      add(shown, "id", log.findPromptsOfCalls(call.tenant(), ids(shown, "id")));
      List<ObjectNode> rest = shown.stream().filter(it -> !it.has("preview")).toList();
      add(rest, "thread", log.findPromptsOfThreads(call.tenant(), ids(rest, "thread")));
    }

    void addToThreads(List<ObjectNode> items) {
      List<ObjectNode> shown = readable(items);
      add(shown, "id", log.findPromptsOfThreads(call.tenant(), ids(shown, "id")));
    }

    private List<ObjectNode> readable(List<ObjectNode> items) {
      Principal caller = call.caller();
      if (caller.scopes().filter(it -> !it.allowsInAnyNamespace(PERMISSION)).isPresent()) {
        return List.of();
      }
      boolean readsOthers = caller.rights().allowsIn(MessageOrigin.SYSTEM_NAMESPACE, PERMISSION);
      Visibility content = readsOthers ? Visibility.of(caller) : Visibility.ownOnly(caller);
      return items.stream().filter(it -> content.listsContentOf(ownerOf(it))).toList();
    }

    private static Owner ownerOf(ObjectNode item) {
      String caller = item.path("caller").asText();
      Optional<String> team = Optional.ofNullable(item.path("team").textValue());
      return new Owner(caller, team, Optional.ofNullable(item.path("endUser").textValue()));
    }

    private static List<String> ids(List<ObjectNode> items, String field) {
      return items.stream().map(it -> it.path(field).asText()).distinct().toList();
    }

    private static void add(List<ObjectNode> items, String field, Map<String, String> prompts) {
      for (ObjectNode item : items) {
        Optional.ofNullable(prompts.get(item.path(field).asText()))
            .ifPresent(it -> item.put("preview", toLine(it)));
      }
    }

    private static String toLine(String prompt) {
      String masked =
          CredentialMasker.mask(prompt.substring(0, Math.min(prompt.length(), MASKED_LENGTH)));
      String line = SPACE.matcher(masked).replaceAll(" ").strip();
      return line.codePointCount(0, line.length()) <= MAX_LENGTH
          ? line
          : line.substring(0, line.offsetByCodePoints(0, MAX_LENGTH - 1)) + "…";
    }
  }
}
