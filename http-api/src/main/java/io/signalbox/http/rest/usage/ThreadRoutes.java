package io.signalbox.http.rest.usage;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ThreadActivity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The routes for the call log and for threads. They show only the caller's namespaces, and the
 * owners that it may see. A caller without the permission sees its own.
 */
public record ThreadRoutes(CallLog log, ThreadActivity activity) {
  public List<HttpEndpoint> endpoints() {
    return Stream.of(
            HttpEndpoint.get("/v1/model-calls", HttpEndpoint.blocking(this::listCalls)),
            HttpEndpoint.get("/v1/threads", HttpEndpoint.blocking(this::listThreads)),
            HttpEndpoint.get("/v1/threads/{id}", HttpEndpoint.blocking(this::transcript)))
        .map(HttpEndpoint::ownWithoutPermission)
        .toList();
  }

  static CallLog.Visibility visibility(ApiCall call) {
    return call.isLimitedToOwn()
        ? new CallLog.Visibility(call.tenant(), Optional.empty(), call.visibility())
        : CallLog.Visibility.of(call.caller(), call.endpoint().permission(call.path()));
  }

  private static CallLog.PageRequest page(ApiCall call) {
    return new CallLog.PageRequest(QueryParameters.limit(call), QueryParameters.cursor(call));
  }

  private ApiResponse listCalls(ApiCall call) {
    CallLog.CallFilter filter = new CallFilterParameters(call).forCalls();
    CallLog.Page page = log.listCalls(visibility(call), filter, page(call));
    new PromptPreviews(log, call).addToCalls(page.items());
    return QueryParameters.pageResponse(page.items(), page.nextCursor());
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
    CallLog.PageRequest page =
        position
            .map(it -> new CallLog.PageRequest(QueryParameters.limit(call), it.cursor()))
            .orElseGet(() -> page(call));
    CallLog.Transcript transcript =
        activity
            .readThread(visibility(call), id, caller, page)
            .orElseThrow(() -> ProblemException.notFound("There is no thread " + id + "."));
    call.noteReading(transcript.owner(), "thread", transcript.thread().path("id").asText());
    ObjectNode body = Json.object().setAll(transcript.thread());
    position.ifPresent(it -> body.put("offset", it.offset()));
    body.putArray("items").addAll(transcript.calls().items());
    transcript.calls().nextCursor().ifPresent(it -> body.put("nextCursor", it));
    return new ApiResponse.JsonResponse(200, body);
  }
}
