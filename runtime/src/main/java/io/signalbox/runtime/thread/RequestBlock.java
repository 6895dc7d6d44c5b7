package io.signalbox.runtime.thread;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.UUID;

/**
 * The bytes of one message, tool or part of a system prompt. They include the comma and white space
 * before the value, so that the blocks of a part add up to exactly the bytes that the client sent.
 */
@SuppressWarnings("ArrayRecordComponent") // Blocks are never compared.
record RequestBlock(byte[] source, int start, int end) {
  private static final JsonFactory PARSERS =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).build())
          .disable(JsonFactory.Feature.CHARSET_DETECTION)
          .build();

  static RequestBlock of(byte[] bytes) {
    return new RequestBlock(bytes, 0, bytes.length);
  }

  int length() {
    return end - start;
  }

  JsonNode parse() {
    try (JsonParser parser = parser()) {
      return Json.MAPPER.readTree(parser);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a message's role without building a tree. An item that has a type in place of a role,
   * such as a function call, has the role {@code item}.
   */
  String role() {
    try (JsonParser parser = parser()) {
      String role = "user";
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String name = parser.currentName();
          if (parser.nextToken() == JsonToken.VALUE_STRING && name.equals("role")) {
            return parser.getText();
          }
          role = name.equals("type") ? "item" : role;
          parser.skipChildren();
        }
      }
      return role;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private JsonParser parser() throws IOException {
    int value = start;
    while (source[value] == ',' || Character.isWhitespace(source[value])) {
      value++;
    }
    return PARSERS.createParser(source, value, end - value);
  }

  /** Reads a block that holds only a fingerprint. */
  UUID asDigest() {
    return ThreadDigests.read(Arrays.copyOfRange(source, start, end), 0);
  }
}
