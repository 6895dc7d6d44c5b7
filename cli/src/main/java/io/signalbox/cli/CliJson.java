package io.signalbox.cli;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Reads and writes JSON for the CLI with one shared mapper. */
public final class CliJson {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
          .build();

  private CliJson() {}

  public static ObjectNode object() {
    return MAPPER.createObjectNode();
  }

  /** Parses the text, or returns a missing node if it is not JSON. */
  public static JsonNode parseLenient(String text) {
    try {
      return text.isBlank() ? MissingNode.getInstance() : MAPPER.readTree(text);
    } catch (JsonProcessingException notJson) {
      return MissingNode.getInstance();
    }
  }

  /** Parses the text. {@code source} names the origin of the text in the error message. */
  public static JsonNode parse(String text, String source) throws CliException {
    try {
      var reader = MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
      return reader.with(JsonParser.Feature.STRICT_DUPLICATE_DETECTION).readTree(text);
    } catch (JsonProcessingException e) {
      var location = e.getLocation();
      String position =
          location == null
              ? ""
              : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
      String message = source + " is not JSON" + position + ": " + e.getOriginalMessage();
      throw CliException.local(message, "Fix the JSON and try again.");
    }
  }

  /** Returns a parser that refuses an object with the same key twice. */
  public static JsonParser strictParser(String text) throws IOException {
    return MAPPER.createParser(text).enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
  }

  static String pretty(JsonNode node) {
    try {
      return MAPPER.writerWithDefaultPrettyPrinter().writeValueAsString(node);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
