package io.signalbox.formats.responses;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Builds JSON and reads event streams for the tests of the Responses codecs. */
final class ResponsesSamples {
  static final ResponsesClientCodec CLIENT = new ResponsesClientCodec();
  static final ResponsesProviderCodec PROVIDER = new ResponsesProviderCodec();
  static final ResponseIdentity IDENTITY =
      new ResponseIdentity("7", "m", Instant.ofEpochSecond(50));

  private ResponsesSamples() {}

  /** Parses JSON whose names need no quotes and whose strings have single quotes. */
  static JsonNode json(String text) {
    try {
      return Json.MAPPER
          .reader()
          .withFeatures(
              JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
          .readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  static RawJson raw(String text) {
    return RawJson.of(json(text));
  }

  /** Returns the tree that a client would parse, in which small numbers are always ints. */
  static JsonNode sent(JsonNode value) {
    return json(value.toString());
  }

  static ClientTranslation translate(String request) {
    return CLIENT.translate(json(request), new TranslationLosses());
  }

  static ModelReply reply(ModelReply.FinishReason reason, ContentBlock... blocks) {
    return new ModelReply(
        "",
        "",
        List.of(blocks),
        new ModelReply.Finish(reason, "why"),
        new TokenUsage(90, 40, 10, 0, 9, 3));
  }

  static List<JsonNode> events(String stream) {
    return stream
        .lines()
        .filter(it -> it.startsWith("data: "))
        .map(it -> json(it.substring(6)))
        .toList();
  }

  static List<String> fieldOfEach(Iterable<JsonNode> objects, String field) {
    List<String> values = new ArrayList<>();
    objects.forEach(it -> values.add(it.path(field).asText()));
    return values;
  }
}
