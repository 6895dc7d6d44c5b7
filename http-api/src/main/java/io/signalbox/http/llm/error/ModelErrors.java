package io.signalbox.http.llm.error;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;

/** Converts problems to the error formats that the clients of each model API expect. */
public final class ModelErrors {
  private static final Pattern GEMINI_PATH =
      Pattern.compile("(?:/(?:jobs|replays)/[^/]+)?/v1beta/.*");
  private static final Pattern SHARED_PATH =
      Pattern.compile("(?:/(?:jobs|replays)/[^/]+)?/v1/models(?:/.*)?");
  private static final Pattern ANTHROPIC_PATH =
      Pattern.compile("(?:/(?:jobs|replays)/[^/]+)?/v1/messages(?:/.*)?");
  private static final Pattern CONTEXT_TOO_LONG =
      Pattern.compile("(?i)context.(length|window)|(prompt|input) is too long");
  private static final String CONTEXT_CODE = "context_length_exceeded";

  /** The SDKs of Anthropic and OpenAI repeat a request after status 409, but these never pass. */
  private static final Set<String> FINAL_CONFLICTS =
      Set.of(ErrorCode.JOB_ENDED.id(), ErrorCode.JOB_IN_USE.id());

  private ModelErrors() {}

  /** An error in a client's format. */
  public record ClientError(int status, ObjectNode body) {}

  /** Returns the API in which errors are reported, if the request is for a model endpoint. */
  public static Optional<ModelApi> apiOf(HttpRequest request) {
    String path = request.getUri().path();
    if (!ModelPaths.isModelPath(path)) {
      return Optional.empty();
    }
    if (GEMINI_PATH.matcher(path).matches()) {
      return Optional.of(ModelApi.GEMINI);
    }
    if (SHARED_PATH.matcher(path).matches()) {
      return Optional.of(apiAtSharedPath(request));
    }
    return Optional.of(ANTHROPIC_PATH.matcher(path).matches() ? ModelApi.ANTHROPIC : ModelApi.CHAT);
  }

  /** All three APIs have {@code /v1/models}, and only Gemini's clients post to it. */
  private static ModelApi apiAtSharedPath(HttpRequest request) {
    if (request.method().equals(HttpMethods.POST)
        || request.getHeader("x-goog-api-key").isPresent()) {
      return ModelApi.GEMINI;
    }
    return request.getHeader("anthropic-version").isPresent() ? ModelApi.ANTHROPIC : ModelApi.CHAT;
  }

  /**
   * Converts the response if it is an error from a model endpoint, and returns any other response
   * unchanged.
   */
  public static ApiResponse adapt(HttpRequest request, ApiResponse response) {
    if (!(response instanceof ApiResponse.JsonResponse it) || it.status() < 400) {
      return response;
    }
    LimitAdvice advice = LimitAdvice.of(it);
    String userAgent = request.getHeader("User-Agent").map(HttpHeader::value).orElse("");
    Optional<ModelApi> api =
        apiOf(request).or(() -> ModelPaths.findUnsupported(request).map(_ -> ModelApi.CHAT));
    if (api.isEmpty()) {
      return response;
    }
    ClientError error =
        convert(api.get(), it, advice.needsStatus400(userAgent) ? 400 : it.status());
    byte[] body = ResponseRenderer.toJsonBytes(error.body());
    HttpResponse json = HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, body);
    Map<String, String> headers = advice.addTo(it.headers(), userAgent);
    if (FINAL_CONFLICTS.contains(it.body().orElseGet(Json::object).path("code").asText())) {
      headers.put("x-should-retry", "false");
    }
    return new ApiResponse.RawResponse(json.withStatus(status(error.status())))
        .withHeaders(headers);
  }

  private static StatusCode status(int code) {
    return StatusCodes.lookup(code)
        .orElseGet(() -> StatusCodes.custom(code, "Error", "", false, true));
  }

  /**
   * Converts a problem. Clients of Anthropic and Gemini recognize errors by their wording, so they
   * get the error of a provider of their own API as it was written.
   */
  public static ClientError convert(ModelApi api, ApiResponse.JsonResponse response) {
    return convert(api, response, response.status());
  }

  private static ClientError convert(ModelApi api, ApiResponse.JsonResponse response, int given) {
    JsonNode problem = response.body().orElseGet(Json::object);
    JsonNode provider = problem.path(ModelProblems.PROVIDER_MEMBER);
    int status = given == 422 ? 400 : given;
    LimitAdvice advice = LimitAdvice.of(response);
    String code = advice.findCode().orElseGet(() -> openAiCode(status, problem));
    boolean isOriginal =
        (api == ModelApi.ANTHROPIC || api == ModelApi.GEMINI)
            && provider.path("api").asText().equals(api.id())
            && provider.at("/body/error").isObject()
            && provider.path("status").asInt() >= 400;
    ObjectNode body =
        isOriginal
            ? provider.path("body").deepCopy()
            : switch (api) {
              case ANTHROPIC -> anthropic(status, code, problem);
              case GEMINI -> gemini(status, code, problem);
              default -> openAi(status, code, problem);
            };
    ObjectNode error = body.withObjectProperty("error");
    if (api == ModelApi.GEMINI && !isOriginal && status == 429) {
      advice.addRetryInfo(error);
    }
    error.put("signalbox_code", problem.path("code").asText(ErrorCode.forStatus(status).id()));
    Stream.of("rule", "run").filter(problem::has).forEach(it -> error.set(it, problem.get(it)));
    return new ClientError(isOriginal ? provider.path("status").asInt() : status, body);
  }

  private static ObjectNode openAi(int status, String code, JsonNode problem) {
    String type = status >= 500 ? "server_error" : status == 429 ? code : "invalid_request_error";
    ObjectNode error =
        Json.object()
            .put("message", problem.path("detail").asText())
            .put("type", type)
            .put("param", param(problem).orElse(null))
            .put("code", code);
    return Json.object().set("error", error);
  }

  private static Optional<String> param(JsonNode problem) {
    return Stream.of("/param", "/provider/param", "/errors/0/pointer")
        .map(it -> problem.at(it).asText())
        .map(it -> it.startsWith("/") ? it.substring(1) : it)
        .filter(it -> !it.isEmpty())
        .findFirst();
  }

  private static String openAiCode(int status, JsonNode problem) {
    String gatewayCode = problem.path("code").asText();
    String rule = problem.path("rule").asText();
    String type = problem.path("type").asText();
    if (gatewayCode.equals(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND.id())) {
      return gatewayCode;
    }
    if (status < 500 && problem.at("/provider/code").isTextual()) {
      return problem.at("/provider/code").asText();
    }
    return switch (status) {
      case 400, 413 ->
          CONTEXT_TOO_LONG.matcher(problem.path("detail").asText()).find()
              ? CONTEXT_CODE
              : "invalid_request";
      case 401 -> "invalid_api_key";
      case 403 -> rule.startsWith("guardrail") ? "content_filter" : "permission_denied";
      case 429 -> "rate_limit_exceeded";
      case 504 -> "timeout";
      default -> type.substring(type.lastIndexOf(':') + 1).replace('-', '_');
    };
  }

  private static ObjectNode anthropic(int status, String code, JsonNode problem) {
    String type =
        switch (status) {
          case 401 -> "authentication_error";
          case 403 -> "permission_error";
          case 404 -> "not_found_error";
          case 413 -> "request_too_large";
          case 429 -> "rate_limit_error";
          case 503 -> "overloaded_error";
          case 504 -> "timeout_error";
          default -> status >= 500 ? "api_error" : "invalid_request_error";
        };
    // Claude Code shortens its conversation when it sees these words.
    String prefix = code.equals(CONTEXT_CODE) ? "prompt is too long: " : "";
    String message = prefix + problem.path("detail").asText();
    ObjectNode error = Json.object().put("type", type).put("message", message).put("code", code);
    String gatewayCode = problem.path("code").asText();
    if (gatewayCode.equals(ErrorCode.THREAD_UNSUPPORTED_REQUEST.id())) {
      error.putObject("details").put("error_code", gatewayCode);
    }
    return Json.object().put("type", "error").set("error", error);
  }

  private static ObjectNode gemini(int status, String code, JsonNode problem) {
    String name =
        switch (status) {
          case 401 -> "UNAUTHENTICATED";
          case 403 -> "PERMISSION_DENIED";
          case 404 -> "NOT_FOUND";
          case 409 -> "ABORTED";
          case 424 -> "FAILED_PRECONDITION";
          case 429 -> "RESOURCE_EXHAUSTED";
          case 502, 503 -> "UNAVAILABLE";
          case 504 -> "DEADLINE_EXCEEDED";
          default -> status >= 500 ? "INTERNAL" : "INVALID_ARGUMENT";
        };
    String message = problem.path("detail").asText();
    ObjectNode error =
        Json.object().put("code", status).put("message", message).put("status", name);
    var info = error.putArray("details").addObject();
    info.put("@type", "type.googleapis.com/google.rpc.ErrorInfo")
        .put("reason", code.toUpperCase(Locale.ROOT))
        .put("domain", "signalbox");
    return Json.object().set("error", error);
  }

  /**
   * Tells a client whether to wait for a limit. Clients wait for one that lifts within a minute,
   * and are told to stop at any other. All methods are pure.
   *
   * @param isOwnLimit whether one of the gateway's budgets refused the call
   * @param isRate whether that was a limit on the rate or on concurrency
   * @param retrySeconds the time after which the call may pass, if there is one
   */
  private record LimitAdvice(boolean isOwnLimit, boolean isRate, Optional<Long> retrySeconds) {
    private static final long MAX_WAIT_SECONDS = 60;

    /**
     * The coding agents that ignore {@code x-should-retry}. At status 429, OpenCode sleeps for as
     * long as it is told, Gemini CLI repeats the request, and Codex replaces the message with its
     * own.
     */
    private static final Pattern STOPS_ONLY_AT_400 =
        Pattern.compile("(?i)codex|opencode|GeminiCLI");

    static LimitAdvice of(ApiResponse.JsonResponse response) {
      JsonNode problem = response.body().orElseGet(Json::object);
      return new LimitAdvice(
          response.status() == 429 && problem.path("rule").asText().startsWith("budget:"),
          problem.path("code").asText().equals(ErrorCode.RATE_LIMIT_EXCEEDED.id()),
          Optional.ofNullable(response.headers().get("Retry-After")).map(Long::parseLong));
    }

    /**
     * Returns OpenAI's code for a budget's refusal. Clients give up at {@code insufficient_quota}.
     */
    Optional<String> findCode() {
      return Optional.of(isRate || liftsSoon() ? "rate_limit_exceeded" : "insufficient_quota")
          .filter(_ -> isOwnLimit);
    }

    private boolean liftsSoon() {
      return retrySeconds.filter(it -> it <= MAX_WAIT_SECONDS).isPresent();
    }

    /** Returns whether this client stops and shows the message only if it gets status 400. */
    boolean needsStatus400(String userAgent) {
      return isOwnLimit && !liftsSoon() && STOPS_ONLY_AT_400.matcher(userAgent).lookingAt();
    }

    /** The SDKs of Anthropic and OpenAI would otherwise repeat the request, or sleep for days. */
    Map<String, String> addTo(Map<String, String> headers, String userAgent) {
      Map<String, String> advised = new HashMap<>(headers);
      if (!liftsSoon() && (isOwnLimit || retrySeconds.isPresent())) {
        advised.put("x-should-retry", "false");
      }
      if (needsStatus400(userAgent)) {
        advised.remove("Retry-After");
      }
      return advised;
    }

    /** Google's clients read the delay from the body, and not from the header. */
    void addRetryInfo(ObjectNode error) {
      if (retrySeconds.isPresent()) {
        ObjectNode info = error.withArrayProperty("details").addObject();
        info.put("@type", "type.googleapis.com/google.rpc.RetryInfo");
        info.put("retryDelay", retrySeconds.get() + "s");
      }
    }
  }
}
