package io.signalbox.http.llm.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Converts problems to the error format that OpenAI's clients expect. */
public final class OpenAiErrors {
  private static final Pattern OPENAI_PATH =
      Pattern.compile("/jobs/.+/v1/.*|/v1/(chat/completions|responses|embeddings|models)(/.*)?");
  private static final Pattern CONTEXT_TOO_LONG =
      Pattern.compile("(?i)context.(length|window)|(prompt|input) is too long");

  private OpenAiErrors() {}

  /**
   * Converts the response if it is an error from an OpenAI-compatible endpoint, and returns any
   * other response unchanged.
   */
  public static ApiResponse adapt(HttpRequest request, ApiResponse response) {
    if (!(response instanceof ApiResponse.JsonResponse it)
        || it.status() < 400
        || !OPENAI_PATH.matcher(request.getUri().path()).matches()) {
      return response;
    }
    return new ApiResponse.RawResponse(
        HttpResponse.create()
            .withStatus(it.status() == 422 ? 400 : it.status())
            .addHeaders(
                it.headers().entrySet().stream()
                    .<HttpHeader>map(e -> RawHeader.create(e.getKey(), e.getValue()))
                    .toList())
            .withEntity(ContentTypes.APPLICATION_JSON, ResponseRenderer.toJsonBytes(body(it))));
  }

  static ObjectNode body(ApiResponse.JsonResponse response) {
    JsonNode problem = response.body().orElseGet(Json::object);
    String detail = problem.path("detail").asText();
    String rule = problem.path("rule").asText();
    // OpenAI's clients expect OpenAI's values in "code", so the gateway's code has its own field.
    String gatewayCode = problem.path("code").asText(ErrorCode.forStatus(response.status()).id());
    String code =
        switch (response.status()) {
          case 400, 413, 422 ->
              CONTEXT_TOO_LONG.matcher(detail).find()
                  ? "context_length_exceeded"
                  : "invalid_request";
          case 401 -> "invalid_api_key";
          case 403 -> rule.startsWith("guardrail") ? "content_filter" : "permission_denied";
          case 429 ->
              rule.startsWith("budget:") && !gatewayCode.equals(ErrorCode.RATE_LIMIT_EXCEEDED.id())
                  ? "insufficient_quota"
                  : "rate_limit_exceeded";
          case 504 -> "timeout";
          default -> problem.path("type").asText().replaceFirst(".*:", "").replace('-', '_');
        };
    boolean sharedCode = gatewayCode.equals(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND.id());
    ObjectNode error =
        Json.object()
            .put("message", detail)
            .put(
                "type",
                response.status() >= 500
                    ? "server_error"
                    : response.status() == 429 ? code : "invalid_request_error")
            .put("param", problem.path("param").textValue())
            .put("code", sharedCode ? gatewayCode : code)
            .put("signalbox_code", gatewayCode);
    Stream.of("rule", "run").filter(problem::has).forEach(it -> error.set(it, problem.get(it)));
    return Json.object().set("error", error);
  }

  static ProblemException invalidParameter(String param, String reason) {
    return ProblemException.malformed("'" + param + "' " + reason)
        .withMember("param", TextNode.valueOf(param));
  }

  static ProblemException fromOutcome(Outcome outcome) {
    if (!(outcome instanceof Outcome.Failed it)) {
      return ProblemException.conflict("The job ended before the model responded.")
          .withCode(ErrorCode.JOB_ENDED);
    }
    ProblemException problemWithoutRule =
        ProblemException.of(
                it.status(), it.status() == 404 ? "model-not-found" : "model-failed", it.detail())
            .withCode(it.errorCode());
    ProblemException problemWithRule =
        it.error()
            .flatMap(WorkflowError::rule)
            .map(rule -> problemWithoutRule.withMember("rule", TextNode.valueOf(rule)))
            .orElse(problemWithoutRule);
    return it.error()
        .flatMap(WorkflowError::retryAfter)
        .map(problemWithRule::retryAfter)
        .orElse(problemWithRule);
  }
}
