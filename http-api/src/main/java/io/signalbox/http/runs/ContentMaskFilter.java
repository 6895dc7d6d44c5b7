package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint.Handler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Masks recognized credentials in the JSON responses that show stored content, whoever reads them.
 * The reply to a caller's own call and the output of its own run stay as they are, because programs
 * act on them. Streams and exports that are no JSON document mask their own items.
 */
public final class ContentMaskFilter {
  private static final Pattern CONTENT_ROUTES =
      Pattern.compile(
          "/v1/(runs|approvals|threads|model-calls|model-comparisons|evaluations|incidents|memory"
              + "|mailboxes|dead-letters|affected-runs|policies/replay|audit/report|suites/\\{name}/cases"
              + "|(agents|crews)/\\{name}/sessions)(/.*)?|/v1/audit|/jobs/\\{job}/(recording|comparison)");

  /** These routes answer a caller's own message, hand out a trial's task, or serve a feed. */
  private static final Pattern EXCEPTIONS = Pattern.compile(".*/(messages|start|events|words)");

  /** The gateway writes these fields itself, so they need no search. */
  private static final Set<String> TIMES = Set.of("startedAt", "endedAt");

  private ContentMaskFilter() {}

  /** Wraps a handler so that its responses are masked. */
  public static Handler wrap(Handler handler) {
    return call ->
        handler
            .handle(call)
            .thenCompose(
                response ->
                    response instanceof ApiResponse.JsonResponse json
                            && json.body().isPresent()
                            && showsContent(call.endpoint().pattern())
                        ? Blocking.<ApiResponse>runOnVirtualThread(
                            () ->
                                new ApiResponse.JsonResponse(
                                    json.status(),
                                    json.body().map(it -> mask(call, it)),
                                    json.headers(),
                                    json.kept()))
                        : CompletableFuture.completedStage((ApiResponse) response));
  }

  private static boolean showsContent(String route) {
    return CONTENT_ROUTES.matcher(route).matches() && !EXCEPTIONS.matcher(route).matches();
  }

  private static JsonNode mask(ApiCall call, JsonNode body) {
    // Nodes of earlier versions report no owner, and do not mask the output either.
    boolean isOwnRun =
        call.endpoint().pattern().startsWith("/v1/runs")
            && body.has("digest")
            && body.at("/owner/principal").asText(call.caller().id()).equals(call.caller().id());
    if (!(body instanceof ObjectNode object)) {
      return CredentialMasker.mask(body);
    }
    ObjectNode masked = Json.object();
    object.forEachEntry(
        (name, value) -> {
          boolean isKept =
              (value.isTextual()
                      && (RunCredentialMask.IDENTIFYING_FIELDS.contains(name)
                          || TIMES.contains(name)))
                  || (isOwnRun && name.equals("output"));
          masked.set(
              name,
              isKept
                  ? value
                  : CredentialMasker.mask(Json.object().<ObjectNode>set(name, value)).path(name));
        });
    return masked;
  }
}
