package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.protocol.ErrorCode;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the code of a provider's error in OpenAI's terms. All methods are pure. */
final class ProviderErrorCodes {
  static final String NO_CREDIT = "insufficient_quota";

  /** Azure's codes for a missing or retired deployment, and Groq's for a retired model. */
  private static final Set<String> MISSING_MODEL_CODES =
      Set.of(
          ErrorCode.MODEL_NOT_FOUND.id(),
          "DeploymentNotFound",
          "ModelDeprecated",
          "model_decommissioned");

  /**
   * How Anthropic, Gemini, Vertex AI and Bedrock begin such an error, for which they have no code.
   * Only the beginning counts, because the rest of a message may quote the request.
   */
  private static final Pattern MISSING_MODEL =
      Pattern.compile(
          "(?i)models/\\S+ is not found|this model \\S+ is no longer available|publisher model \\S+ (was )?not found"
              + "|this model version has reached the end of its life|the provided model identifier is invalid"
              + "|access denied\\. this model is marked by provider as legacy");

  private static final Pattern CODE = Pattern.compile("[a-z][a-z0-9_]{2,63}");

  /** These codes say no more than the status. */
  private static final Set<String> GENERAL_CODES =
      Set.of(
          "invalid_request_error", "invalid_request", "invalid_argument", "bad_request", "error");

  private static final Pattern TOO_LONG =
      Pattern.compile(
          "(?i)context.(length|window|size|limit)|(prompt|input) is too long|maximum prompt length"
              + "|input token count.{0,30} exceeds|input tokens exceed|too many input tokens"
              + "|too large for model with|reduce the length of the messages");
  private static final Pattern OUT_OF_CREDIT =
      Pattern.compile(
          "(?i)insufficient.(quota|balance|credit|funds)|credit balance is too low|billing_error"
              + "|billing_hard_limit|credits are depleted");
  private static final Pattern FILTERED =
      Pattern.compile("(?i)content management policy|content filtering policy");
  private static final Pattern ABOVE_RATE = Pattern.compile("(?i)request too large for");
  private static final Pattern SECONDS = Pattern.compile("(\\d{1,9}(?:\\.\\d{1,9})?)s");

  /**
   * Returns the code.
   *
   * @param error the object that describes the error, or a missing node
   */
  static Optional<String> of(int status, JsonNode error, String message) {
    JsonNode code = error.has("code") ? error.get("code") : error.at("/details/error_code");
    String own = code.isTextual() ? code.textValue() : "";
    if (CODE.matcher(own).matches() && !GENERAL_CODES.contains(own)) {
      return Optional.of(own);
    }
    if (lacksModel(status, error)) {
      return Optional.of(ErrorCode.MODEL_NOT_FOUND.id());
    }
    String words = error.path("type").asText() + " " + message;
    if (status == 402 || OUT_OF_CREDIT.matcher(words).find()) {
      return Optional.of(NO_CREDIT);
    }
    if (status != 429 && TOO_LONG.matcher(words).find()) {
      return Optional.of("context_length_exceeded");
    }
    return FILTERED.matcher(words).find() ? Optional.of("content_filter") : Optional.empty();
  }

  /** Returns whether the provider says that it does not have the model, or no longer has it. */
  static boolean lacksModel(int status, JsonNode error) {
    String message = error.path("message").asText();
    // In another error than a 404, Anthropic's "model:" introduces a malformed field.
    return Set.of(400, 404, 410).contains(status)
        && (MISSING_MODEL_CODES.contains(error.path("code").asText())
            || MISSING_MODEL.matcher(message).lookingAt()
            || (status == 404 && message.startsWith("model:")));
  }

  /** Returns whether one request is larger than a whole rate limit, so that no waiting helps. */
  static boolean exceedsWholeRate(int status, String message) {
    return status == 429 && ABOVE_RATE.matcher(message).find();
  }

  /** Returns the delay that Google states in the details of an error. */
  static Optional<Duration> retryDelay(JsonNode error) {
    return error
        .path("details")
        .valueStream()
        .map(it -> SECONDS.matcher(it.path("retryDelay").asText()))
        .filter(Matcher::matches)
        .findFirst()
        .map(it -> Duration.ofMillis((long) Math.ceil(Double.parseDouble(it.group(1)) * 1_000)))
        .map(RetryAfterHeader::clamp);
  }
}
