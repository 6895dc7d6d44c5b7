package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint.Handler;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.IdempotencyStore;
import io.signalbox.protocol.access.IdempotencyStore.Claim;
import io.signalbox.protocol.access.IdempotencyStore.Claimed;
import io.signalbox.protocol.access.IdempotencyStore.StoredResponse;
import io.signalbox.protocol.access.OwnedNames;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a request with an Idempotency-Key once and replays its response for a day. Each
 * principal has its own keys, whichever of its credentials it uses. Only final responses are
 * stored, so a retry after a 429 or 5xx is handled again. It finds any run that the first request
 * started.
 *
 * @param maxRequestDuration the longest time that a request can take
 */
record IdempotencyFilter(IdempotencyStore store, Duration maxRequestDuration) {
  private static final Logger LOG = LoggerFactory.getLogger(IdempotencyFilter.class);
  static final String HEADER = "Idempotency-Key";
  private static final String RIGHTS = "rights";
  private static final Pattern KEY_PATTERN = Pattern.compile("[\\x21-\\x7e]{1,256}");

  CompletionStage<ApiResponse> handle(ApiCall call, Handler handler) {
    Optional<String> key = call.header(HEADER);
    boolean applies = call.endpoint().method().equals("POST") && call.principal().isPresent();
    if (key.isEmpty() || !applies) {
      return handler.handle(call).thenApply(Function.identity());
    }
    if (!KEY_PATTERN.matcher(key.get()).matches()) {
      throw ProblemException.invalid(HEADER + " must be 1 to 256 printable ASCII characters.")
          .withCode(ErrorCode.IDEMPOTENCY_KEY_INVALID);
    }
    String target =
        call.request().getUri().path()
            + call.request().getUri().rawQueryString().map(q -> "?" + q).orElse("");
    String hash = Sha256.hexOfLines("POST", target, Sha256.hex(call.body().toArrayUnsafe()));
    String sharedSeed = Sha256.hexOfLines(key.get(), hash);
    String caller = OwnedNames.key(call.caller().owner());
    Claim claim =
        new Claim(
            call.tenant(), caller, key.get(), RunIds.derive(sharedSeed), hash, maxRequestDuration);
    return store
        .claim(claim)
        .thenCompose(
            result ->
                switch (result) {
                  case Claimed it -> {
                    String seed =
                        it.begunEarlier() ? sharedSeed : Sha256.hexOfLines(caller, sharedSeed);
                    ApiCall attempt = call.withAttribute(ApiCall.RETRY, it.isRetry());
                    yield execute(attempt.withIdempotencySeed(seed), it.key(), handler);
                  }
                  case StoredResponse it -> CompletableFuture.completedStage(replay(call, it));
                });
  }

  /** A principal's narrower key must not read what its broader key was told. */
  private static ApiResponse replay(ApiCall call, StoredResponse replay) {
    for (JsonNode grant : replay.body().path(RIGHTS)) {
      String permission = grant.path("permission").asText();
      if (!call.caller().rights().allowsIn(grant.path("namespace").asText(), permission)) {
        throw ProblemException.notPermitted(
            permission,
            "A request with this Idempotency-Key was already executed. Its response is replayed only with the permissions that it had, which include "
                + permission
                + ".");
      }
    }
    return deserialize(replay);
  }

  private CompletionStage<ApiResponse> execute(ApiCall call, String key, Handler handler) {
    return completedStage(call)
        .<ApiResponse>thenCompose(it -> handler.handle(it).thenApply(Function.identity()))
        .exceptionally(
            failure ->
                ProblemMapper.toProblem(failure).toResponse(ApiCall.instance(call.request())))
        .thenCompose(response -> storeOrRelease(call, key, response));
  }

  private CompletionStage<ApiResponse> storeOrRelease(
      ApiCall call, String key, ApiResponse response) {
    String tenant = call.tenant();
    CompletionStage<?> settled =
        response instanceof ApiResponse.JsonResponse it && it.status() < 500 && it.status() != 429
            ? store.store(
                tenant,
                key,
                it.status(),
                serialize(call, it).set(RIGHTS, Json.tree(call.caller().rights().simplified())))
            : store.release(tenant, key);
    return settled.handle(
        (_, failure) -> {
          if (failure != null) {
            LOG.warn("The response to an idempotent request could not be stored.", failure);
          }
          return response;
        });
  }

  private static ObjectNode serialize(ApiCall call, ApiResponse.JsonResponse response) {
    ObjectNode json = Json.object();
    json.set(IdempotencyStore.RUNS_FIELD, Json.tree(StoredResponseRuns.of(call, response)));
    json.set("headers", Json.tree(response.headers()));
    response.kept().or(response::body).ifPresent(body -> json.set("body", body));
    return json;
  }

  private static ApiResponse.JsonResponse deserialize(StoredResponse replay) {
    JsonNode erasedRun = replay.body().path(IdempotencyStore.ERASED_RUN_FIELD);
    if (erasedRun.isTextual()) {
      String detail =
          "This request was executed by run %s, whose content has been erased or deleted. Use a new Idempotency-Key to execute it again."
              .formatted(erasedRun.textValue());
      throw ProblemException.of(410, "gone", detail).withCode(ErrorCode.CONTENT_ERASED);
    }
    Map<String, String> headers = new LinkedHashMap<>();
    var stored = replay.body().path("headers").properties();
    stored.forEach(e -> headers.put(e.getKey(), e.getValue().asText()));
    headers.put("Idempotency-Replayed", "true");
    Optional<JsonNode> body = Optional.ofNullable(replay.body().get("body"));
    return new ApiResponse.JsonResponse(replay.status(), body, headers, Optional.empty());
  }

  /**
   * Finds the runs whose content a stored idempotent response may hold, so that erasure finds it.
   */
  private static final class StoredResponseRuns {

    /** The places where the responses of the REST, A2A and MCP endpoints name their run. */
    private static final List<String> POINTERS =
        List.of(
            "/run",
            "/result/id",
            "/result/task/id",
            "/result/task/taskId",
            "/result/taskId",
            "/result/message/taskId");

    /** Returns the ids. One that belongs to no run is harmless. */
    static List<String> of(ApiCall call, ApiResponse.JsonResponse response) {
      JsonNode body = response.body().orElseGet(Json::object);
      Stream<Optional<String>> named =
          Stream.of(
              call.seed().map(RunIds::derive),
              Optional.ofNullable(response.headers().get("Signalbox-Run")),
              Optional.ofNullable(body.path("id").textValue()).filter(_ -> body.has("workflow")),
              Optional.ofNullable(call.path().get("id"))
                  .filter(_ -> call.endpoint().pattern().startsWith("/v1/runs/")),
              jobRun(call));
      Stream<JsonNode> tasks = body.at("/result/tasks").valueStream().map(it -> it.path("id"));
      Stream<JsonNode> fields = Stream.concat(POINTERS.stream().map(body::at), tasks);
      Stream<String> mentioned = fields.filter(JsonNode::isTextual).map(JsonNode::textValue);
      Stream<String> all = Stream.concat(named.flatMap(Optional::stream), mentioned);
      return all.filter(it -> it.indexOf('\0') < 0).distinct().toList();
    }

    private static Optional<String> jobRun(ApiCall call) {
      try {
        return Optional.of(call)
            .filter(JobService::isJobRequest)
            .map(it -> JobService.runId(it).id());
      } catch (ProblemException invalidName) {
        return Optional.empty(); // The response is the refusal of this name.
      }
    }
  }
}
