package io.signalbox.agents.guardrail.content;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** How a field holds its content. Detectors read the decoded form. */
enum ContentEncoding {
  /** The value is the content. */
  PLAIN,
  /** The value is a string of JSON, which must remain valid JSON. */
  JSON_STRING,
  /** The value is a text document in Base64, with or without the prefix of a data URL. */
  BASE64_TEXT;

  /** Keeps the digits of numbers, and refuses repeated names, which could hide a value. */
  static final ObjectMapper EXACT_JSON =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      UntrustedJson.limits(
                          UntrustedJson.MAX_DEPTH, UntrustedJson.MAX_TOKENS, Integer.MAX_VALUE))
                  .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                  .build())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  /** Returns the content, or nothing if the value is not in this encoding. */
  Optional<JsonNode> decode(JsonNode value) {
    try {
      return switch (this) {
        case PLAIN -> Optional.of(value);
        case JSON_STRING ->
            Optional.of(EXACT_JSON.readTree(value.asText())).filter(it -> !it.isMissingNode());
        case BASE64_TEXT -> {
          String payload = value.asText().substring(payloadStart(value.asText()));
          byte[] bytes =
              Base64.getMimeDecoder().decode(payload.replace('-', '+').replace('_', '/'));
          yield Optional.of(TextNode.valueOf(new String(bytes, StandardCharsets.UTF_8)));
        }
      };
    } catch (JsonProcessingException | IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns the value that replaces the original one. */
  JsonNode encode(JsonNode content, JsonNode original) {
    return switch (this) {
      case PLAIN -> content;
      case JSON_STRING -> TextNode.valueOf(content.toString());
      case BASE64_TEXT ->
          TextNode.valueOf(
              original.asText().substring(0, payloadStart(original.asText()))
                  + Base64.getEncoder()
                      .encodeToString(content.asText().getBytes(StandardCharsets.UTF_8)));
    };
  }

  /** Returns the length of a text's data URL prefix, or 0. */
  static int payloadStart(String text) {
    return text.regionMatches(true, 0, "data:", 0, "data:".length()) ? text.indexOf(',') + 1 : 0;
  }
}
