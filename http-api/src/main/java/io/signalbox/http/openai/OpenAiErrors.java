package io.signalbox.http.openai;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Responses;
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
  private static final Pattern DOOR =
      Pattern.compile("/jobs/.+/v1/.*|/v1/(chat/completions|responses|embeddings|models)(/.*)?");
  private static final Pattern TOO_LONG =
      Pattern.compile("(?i)context.(length|window)|(prompt|input) is too long");

  private OpenAiErrors() {}

  /**
   * Converts the response if it is an error from an OpenAI-compatible endpoint, and returns any
   * other response unchanged.
   */
  public static Answer at(HttpRequest request, Answer answer) {
    if (!(answer instanceof Answer.Document it)
        || it.status() < 400
        || !DOOR.matcher(request.getUri().path()).matches()) {
      return answer;
    }
    return new Answer.Other(
        HttpResponse.create()
            .withStatus(it.status() == 422 ? 400 : it.status())
            .addHeaders(
                it.headers().entrySet().stream()
                    .<HttpHeader>map(e -> RawHeader.create(e.getKey(), e.getValue()))
                    .toList())
            .withEntity(ContentTypes.APPLICATION_JSON, Responses.bytes(body(it))));
  }

  static ObjectNode body(Answer.Document answer) {
    JsonNode problem = answer.body().orElseGet(Json::object);
    String detail = problem.path("detail").asText();
    String rule = problem.path("rule").asText();
    String code =
        switch (answer.status()) {
          case 400, 413, 422 ->
              TOO_LONG.matcher(detail).find() ? "context_length_exceeded" : "invalid_request";
          case 401 -> "invalid_api_key";
          case 403 -> rule.startsWith("guardrail") ? "content_filter" : "permission_denied";
          case 429 -> rule.startsWith("budget:") ? "insufficient_quota" : "rate_limit_exceeded";
          case 504 -> "timeout";
          default -> problem.path("type").asText().replaceFirst(".*:", "").replace('-', '_');
        };
    // OpenAI's clients expect OpenAI's values in "code", so the gateway's code has its own field.
    String gatewayCode = problem.path("code").asText(ErrorCode.forStatus(answer.status()).id());
    boolean sharedCode = gatewayCode.equals(ErrorCode.PREVIOUS_RESPONSE_NOT_FOUND.id());
    ObjectNode error =
        Json.object()
            .put("message", detail)
            .put(
                "type",
                answer.status() >= 500
                    ? "server_error"
                    : answer.status() == 429 ? code : "invalid_request_error")
            .put("param", problem.path("param").textValue())
            .put("code", sharedCode ? gatewayCode : code)
            .put("signalbox_code", gatewayCode);
    Stream.of("rule", "run").filter(problem::has).forEach(it -> error.set(it, problem.get(it)));
    return Json.object().set("error", error);
  }

  static Problem wrong(String param, String why) {
    return Problem.malformed("'" + param + "' " + why).with("param", TextNode.valueOf(param));
  }

  static Problem of(Outcome outcome) {
    if (!(outcome instanceof Outcome.Failed it)) {
      return Problem.conflict("The job ended before the model responded.")
          .withCode(ErrorCode.JOB_ENDED);
    }
    Problem plain =
        Problem.of(
                it.status(),
                it.status() == 404 ? "model-not-found" : "model-failed",
                "No reply",
                it.detail())
            .withCode(it.errorCode());
    Problem ruled =
        it.error()
            .flatMap(WorkflowError::rule)
            .map(rule -> plain.with("rule", TextNode.valueOf(rule)))
            .orElse(plain);
    return it.error().flatMap(WorkflowError::retryAfter).map(ruled::retryAfter).orElse(ruled);
  }
}
