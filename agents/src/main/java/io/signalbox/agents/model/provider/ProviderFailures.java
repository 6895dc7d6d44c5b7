package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.outage.NodeClock;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Turns what a provider said about an error into a failure. Some providers repeat the credentials
 * that they reject, so every text is masked.
 *
 * @param requestHeaders the headers that were sent, among which are the credentials
 * @param secrets further values to mask, whatever the names of their headers
 */
record ProviderFailures(String provider, Map<String, String> requestHeaders, Set<String> secrets) {
  private static final int MAX_BODY_LENGTH = 16_384;

  /** Masking a shorter key, such as a placeholder, would damage ordinary words. */
  private static final int MIN_SECRET_LENGTH = 7;

  ProviderFailures(String provider, Map<String, String> requestHeaders) {
    this(provider, requestHeaders, Set.of());
  }

  /** Returns the failure for a response with an error status. */
  ProviderCallException ofResponse(
      ModelApi api, int status, Map<String, String> headers, String body) {
    JsonNode parsed = ProviderJson.parse(body);
    // Serializing again removes any escapes inside a repeated key.
    String text = mask(parsed.isContainerNode() ? parsed.toString() : body);
    String message = ProviderError.extractMessage(text);
    Map<String, String> delays =
        Maps.filterKeys(headers, Set.of("retry-after", "retry-after-ms")::contains);
    HttpHeaders given = HttpHeaders.of(Maps.transformValues(delays, List::of), (_, _) -> true);
    Optional<Duration> retryAfter = RetryAfterHeader.of(given, NodeClock.now());
    String detail = "%s answered %d: %s".formatted(provider, status, message);
    return failure(new ModelAnswer.Failed(status, detail, retryAfter), api, text, Optional.empty());
  }

  /**
   * Returns the failure for an error inside a response with status 200.
   *
   * @param error an object whose field {@code error} describes the error
   * @param tokens the tokens that the call has consumed, as far as they are known
   */
  ProviderCallException ofEmbeddedError(ModelApi api, JsonNode error, TokenUsage tokens) {
    String text = mask(error.toString());
    ProviderError found =
        ProviderError.findIn(ProviderJson.parse(text))
            .orElseGet(() -> new ProviderError(502, ProviderError.extractMessage(text)));
    String detail = provider + " failed while generating the response: " + found.message();
    var billed = Optional.of(tokens).filter(it -> found.generationStarted() || it.input() > 0);
    return failure(new ModelAnswer.Failed(found.status(), detail), api, text, billed);
  }

  private static ProviderCallException failure(
      ModelAnswer.Failed general, ModelApi api, String text, Optional<TokenUsage> tokens) {
    JsonNode parsed = ProviderJson.parse(text);
    JsonNode body = parsed.isArray() ? parsed.path(0) : parsed;
    JsonNode error = body.path("error").isObject() ? body.get("error") : body;
    Optional<String> code = ProviderErrorCodes.of(general.status(), error, general.detail());
    var retryAfter = general.retryAfter().or(() -> ProviderErrorCodes.retryDelay(error));
    var failure = new ModelAnswer.Failed(general.status(), general.detail(), retryAfter);
    var param =
        Optional.ofNullable(error.path("param").textValue()).filter(it -> it.length() < 200);
    Optional<JsonNode> kept =
        Optional.of(body).filter(it -> it.isObject() && text.length() <= MAX_BODY_LENGTH);
    return new ProviderCallException(
        code.equals(Optional.of(ProviderErrorCodes.NO_CREDIT))
            ? failure.withCode(ErrorCode.PROVIDER_QUOTA_EXHAUSTED)
            : ProviderErrorCodes.exceedsWholeRate(failure.status(), failure.detail())
                ? failure.withCode(ErrorCode.REQUEST_TOO_LARGE)
                : ProviderErrorCodes.lacksModel(failure.status(), error)
                    ? failure.withCode(ErrorCode.MODEL_NOT_FOUND)
                    : failure,
        Optional.of(new ProviderFailure(api, general.status(), code, param, kept)),
        tokens);
  }

  /** Replaces the credentials that were sent with asterisks. */
  String mask(String text) {
    String masked = text;
    for (Map.Entry<String, String> header : requestHeaders.entrySet()) {
      String name = header.getKey().toLowerCase(Locale.ROOT);
      String value = header.getValue().strip();
      String secret = value.startsWith("Bearer ") ? value.substring("Bearer ".length()) : value;
      if (secret.length() >= MIN_SECRET_LENGTH
          && (secrets.contains(value)
              || Stream.of("authorization", "key", "token").anyMatch(name::contains))) {
        masked = masked.replace(secret, "***");
      }
    }
    return masked;
  }
}
