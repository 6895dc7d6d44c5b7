package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.anthropic.AnthropicProviderCodec;
import io.signalbox.formats.chat.ChatProviderCodec;
import io.signalbox.formats.gemini.GeminiProviderCodec;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.formats.passthrough.PassThroughEvents;
import io.signalbox.formats.responses.ResponsesProviderCodec;
import io.signalbox.formats.wire.ClientCodec;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** Converts between response bodies and the bytes that a client receives. All methods are pure. */
public final class ClientResponses {
  private ClientResponses() {}

  /** Returns the bytes for a complete response body in the request's API. */
  public static byte[] render(ClientRequest request, JsonNode body) {
    Optional<PassThroughEndpoint> passed = PassThroughEndpoint.of(request.api());
    if (passed.isPresent() && request.stream()) {
      return PassThroughEvents.render(passed.get(), (ObjectNode) body)
          .getBytes(StandardCharsets.UTF_8);
    }
    return request.stream()
        ? ClientCodecs.of(request.api())
            .toEventStream(body, request.body())
            .getBytes(StandardCharsets.UTF_8)
        : RawJson.serialize(body);
  }

  /**
   * Returns the bytes for a response that was stored earlier, possibly for a client of another API.
   */
  public static byte[] replay(
      ClientRequest request, ResponseIdentity identity, ModelApi storedApi, JsonNode stored) {
    if (request.api() == ModelApi.EMBEDDINGS) {
      boolean base64 = request.body().field("encoding_format").asText().equals("base64");
      return RawJson.serialize(withVectors(stored.deepCopy(), base64));
    }
    if (!request.api().isConversation()) {
      return render(request, stored);
    }
    ClientCodec codec = ClientCodecs.of(request.api());
    if (storedApi == request.api()) {
      return render(request, codec.withEcho(stored, request.body()));
    }
    var translation = codec.translate(request.body().tree(), new TranslationLosses());
    return render(request, translation.encodeReply(identity, decode(storedApi, stored)));
  }

  /** Reads a response body in one of the APIs that clients speak. */
  public static ModelReply decode(ModelApi api, JsonNode body) {
    return api.isConversation()
        ? codec(api).decodeReply(body)
        : ModelReply.withoutContent(body.path("model").asText(), TokenUsage.NONE);
  }

  /** Reverses {@link #render}. The bytes may also be only the end of a stream. */
  public static JsonNode parse(ClientRequest request, byte[] bytes) {
    if (!request.stream()) {
      return RawJson.scan(bytes).tree();
    }
    StreamDecoder decoder = codec(request.api()).newStreamDecoder();
    ServerSentEvents.parse(bytes)
        .forEach(it -> decoder.accept(it.type(), it.data(), StreamDecoder.Listener.NONE));
    return decoder.body();
  }

  private static ProviderCodec codec(ModelApi api) {
    return switch (api) {
      case CHAT -> new ChatProviderCodec();
      case RESPONSES -> new ResponsesProviderCodec();
      case ANTHROPIC -> new AnthropicProviderCodec();
      case GEMINI -> new GeminiProviderCodec();
      default -> throw new IllegalArgumentException("No client speaks " + api + ".");
    };
  }

  /** Rewrites each vector as Base64 of little-endian floats, or as a list of numbers. */
  private static JsonNode withVectors(JsonNode response, boolean base64) {
    for (JsonNode item : response.path("data")) {
      JsonNode vector = item.path("embedding");
      if (base64 && vector.isArray()) {
        ByteBuffer bytes =
            ByteBuffer.allocate(Float.BYTES * vector.size()).order(ByteOrder.LITTLE_ENDIAN);
        vector.forEach(number -> bytes.putFloat(number.floatValue()));
        ((ObjectNode) item).put("embedding", Base64.getEncoder().encodeToString(bytes.array()));
      } else if (!base64 && vector.isTextual()) {
        ByteBuffer bytes =
            ByteBuffer.wrap(Base64.getDecoder().decode(vector.textValue()))
                .order(ByteOrder.LITTLE_ENDIAN);
        ArrayNode numbers = ((ObjectNode) item).putArray("embedding");
        while (bytes.remaining() >= Float.BYTES) {
          numbers.add(bytes.getFloat());
        }
      }
    }
    return response;
  }
}
