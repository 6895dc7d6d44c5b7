package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderExchange;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.model.provider.transport.ResponseTooLargeException;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.passthrough.EmbeddingsFormat;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Forwards a request of OpenAI's Embeddings API. */
final class EmbeddingsCall {
  private static final String FORMAT = "encoding_format";
  private static final String TASK_TYPE = "task_type";

  private final ProviderConnection connection;
  private final ProviderEndpoint provider;
  private final ProviderOperation operation;
  private final RawJson request;
  private boolean isTaskTypeDropped;

  EmbeddingsCall(ProviderEndpoint provider, String model, ProviderCall call) {
    this.connection = new ProviderConnection(provider, call.timeouts());
    this.provider = provider;
    this.operation = ProviderOperation.generate(ModelApi.EMBEDDINGS, model, false);
    this.request = call.request().body();
  }

  ProviderResult<ObjectNode> execute() {
    ProviderCallException failure;
    try {
      return toResult(receive());
    } catch (ProviderCallException e) {
      failure = e;
    } catch (IOException | RuntimeException e) {
      failure = connection.explain(e, this::estimate);
    }
    return provider.toResult(operation.model(), failure, connection.contact());
  }

  private byte[] receive() throws IOException, ProviderCallException {
    String model = provider.config().settings().modelBehind(operation.model());
    Optional<EmbeddingsFormat> format = provider.config().adapter().embeddingsFormat(model);
    if (format.isPresent()) {
      return new CloudEmbeddingsClient(format.get(), connection, operation).embed(request);
    }
    if (!provider.config().adapter().hasOpenAiEndpoints()) {
      throw RefusalException.invalid("it has no embeddings");
    }
    return receive(request.with("model", TextNode.valueOf(operation.model())));
  }

  /** Repeats the request without each option that the provider refuses. */
  private byte[] receive(RawJson body) throws IOException, ProviderCallException {
    try (ProviderExchange exchange = connection.open(operation, body, Map.of())) {
      return connection.readAll(exchange, new byte[0]);
    } catch (ProviderCallException e) {
      String detail =
          e.isRejection(Set.of(400, 422)) ? e.errorText().replace("base64", FORMAT) : "";
      String refused =
          Stream.of(FORMAT, TASK_TYPE)
              .filter(it -> body.span(it).isPresent() && detail.contains(it))
              .findFirst()
              .orElseThrow(() -> e);
      isTaskTypeDropped |= refused.equals(TASK_TYPE);
      return receive(body.without(refused));
    }
  }

  private ProviderResult<ObjectNode> toResult(byte[] bytes) throws ProviderCallException {
    var parsed = EmbeddingsResponse.parse(bytes);
    if (parsed.isEmpty()) {
      String problem = provider.name() + " returned a response that cannot be parsed";
      throw new ProviderCallException(new ModelAnswer.Failed(502, problem));
    }
    EmbeddingsResponse response = parsed.get();
    ObjectNode envelope = response.envelope();
    connection.requireNoError(ModelApi.EMBEDDINGS, envelope);
    JsonNode usage = envelope.path("usage");
    long reported =
        Math.max(usage.path("prompt_tokens").asLong(), usage.path("total_tokens").asLong());
    TokenUsage tokens =
        reported > 0
            ? QuantityReader.read(TokenUsage.of(reported, 0), request, envelope)
            : estimate()
                .assumingInput(estimate().input(), 0)
                .withModel(QuantityReader.findModel(envelope));
    String model = envelope.path("model").asText(operation.model());
    envelope.put("object", "list").put("model", model);
    (usage instanceof ObjectNode it ? it : envelope.putObject("usage"))
        .put("prompt_tokens", (int) tokens.input())
        .put("total_tokens", (int) tokens.input());
    Optional<byte[]> encoded =
        response.write(envelope, request.field(FORMAT).asText().equals("base64"));
    if (encoded.isEmpty() || response.count() != inputCount()) {
      String detail = provider.name() + " did not return one embedding for each input";
      throw new ProviderCallException(new ModelAnswer.Failed(502, detail), tokens);
    }
    byte[] written = encoded.get();
    var reply = ModelReply.withoutContent(model, tokens);
    var price = provider.price(operation.model(), tokens);
    var contact =
        isTaskTypeDropped
            ? connection.contact().withHeader("Signalbox-Dropped", TASK_TYPE)
            : connection.contact();
    return new ProviderResult.Answered<>(
        envelope, reply, Optional.of(written), true, price, contact);
  }

  /** A list of numbers is one input that is given as tokens. */
  private int inputCount() {
    List<RawJson.Span> inputs = request.elements("input");
    return inputs.isEmpty() || request.parse(inputs.getFirst()).isNumber() ? 1 : inputs.size();
  }

  private TokenUsage estimate() {
    return TokenUsage.of(
        PromptProfile.tokens(request.span("input").map(RawJson.Span::length).orElse(0)), 0);
  }

  /**
   * Computes embeddings in a cloud's own format, with as many requests as that format needs, and
   * answers in OpenAI's. An instance serves one call on one thread.
   */
  private static final class CloudEmbeddingsClient {
    private final EmbeddingsFormat format;
    private final ProviderConnection connection;
    private final ProviderOperation operation;
    private final ByteArrayOutputStream response = new ByteArrayOutputStream();
    private int count;
    private long tokens;

    CloudEmbeddingsClient(
        EmbeddingsFormat format, ProviderConnection connection, ProviderOperation operation) {
      this.format = format;
      this.connection = connection;
      this.operation = operation;
    }

    /** Returns the whole response. If a request fails, the earlier ones are still charged. */
    byte[] embed(RawJson request) throws ProviderCallException {
      ProviderCallException failure;
      try {
        write("{\"data\":[");
        for (List<String> texts : format.split(request)) {
          embed(texts, request);
        }
        write("],\"usage\":{\"prompt_tokens\":" + tokens + "}}");
        return response.toByteArray();
      } catch (ProviderCallException e) {
        failure = e;
      } catch (IOException | RuntimeException e) {
        failure = connection.explain(e, () -> TokenUsage.NONE);
      }
      throw tokens == 0
          ? failure
          : new ProviderCallException(
              failure.failure(), failure.details(), Optional.of(TokenUsage.of(tokens, 0)));
    }

    private void embed(List<String> texts, RawJson request)
        throws IOException, ProviderCallException {
      long maxBytes = connection.provider().maxAnswerBytes();
      byte[] body = RawJson.serialize(format.encode(texts, request));
      try (ProviderExchange exchange = connection.open(operation, body, Map.of())) {
        long estimate = PromptProfile.tokens(body.length);
        tokens += estimate; // The provider bills the request even if its response breaks off.
        byte[] bytes = connection.readAll(exchange, new byte[0]);
        JsonNode answer = ProviderJson.parse(bytes, 0, bytes.length);
        long reported = format.tokens(answer, exchange.headers());
        tokens += reported > 0 ? reported - estimate : 0;
        for (JsonNode vector : format.vectors(answer)) {
          ObjectNode item = Json.object().put("object", "embedding").put("index", count);
          write((count == 0 ? "" : ",") + item.set("embedding", vector));
          count++;
        }
      }
      if (response.size() > maxBytes) {
        throw new ResponseTooLargeException(maxBytes);
      }
    }

    private void write(String json) {
      response.writeBytes(json.getBytes(StandardCharsets.UTF_8));
    }
  }

  /**
   * A provider's embeddings, kept as bytes because a tree of millions of numbers would take many
   * times their memory. Only an item that must be changed is parsed, one at a time.
   */
  private static final class EmbeddingsResponse {
    private final byte[] bytes;
    private final ObjectNode envelope = Json.object();
    private final List<Item> items = new ArrayList<>();

    /**
     * An element of {@code data}.
     *
     * @param vector the first token of its embedding
     * @param complete whether it has {@code index} and {@code object}
     */
    private record Item(int start, int end, JsonToken vector, boolean complete) {
      boolean fits(boolean base64) {
        return complete && vector == (base64 ? JsonToken.VALUE_STRING : JsonToken.START_ARRAY);
      }
    }

    private EmbeddingsResponse(byte[] bytes) {
      this.bytes = bytes;
    }

    /** Scans a response, unless it is not one JSON object. */
    static Optional<EmbeddingsResponse> parse(byte[] bytes) {
      EmbeddingsResponse response = new EmbeddingsResponse(bytes);
      try (JsonParser parser = ProviderJson.parser(bytes)) {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
          return Optional.empty();
        }
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          String name = parser.currentName();
          if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("data")) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
              response.items.add(scanItem(parser));
            }
          } else {
            response.envelope.set(name, parser.readValueAsTree());
          }
        }
        return parser.nextToken() == null ? Optional.of(response) : Optional.empty();
      } catch (IOException _) {
        return Optional.empty();
      }
    }

    private static Item scanItem(JsonParser parser) throws IOException {
      if (parser.currentToken() != JsonToken.START_OBJECT) {
        throw new JsonParseException(parser, "An embedding must be an object.");
      }
      int start = (int) parser.currentTokenLocation().getByteOffset();
      JsonToken vector = JsonToken.VALUE_NULL;
      boolean hasIndex = false;
      boolean hasObject = false;
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        JsonToken value = parser.nextToken();
        vector = name.equals("embedding") ? value : vector;
        hasIndex |= name.equals("index") && value == JsonToken.VALUE_NUMBER_INT;
        hasObject |= name.equals("object");
        parser.skipChildren();
      }
      int end = (int) parser.currentTokenLocation().getByteOffset() + 1;
      return new Item(start, end, vector, hasIndex && hasObject);
    }

    /** Returns a copy of all fields except {@code data}. */
    ObjectNode envelope() {
      return envelope.deepCopy();
    }

    int count() {
      return items.size();
    }

    /**
     * Returns the response with these other fields and with its vectors in the client's format.
     * These are the provider's bytes if nothing changes. The result is empty if an item has no
     * vector.
     */
    Optional<byte[]> write(ObjectNode fields, boolean base64) {
      if (fields.equals(envelope) && items.stream().allMatch(it -> it.fits(base64))) {
        return Optional.of(bytes);
      }
      List<ByteBuffer> parts = new ArrayList<>();
      byte[] head = RawJson.serialize(fields.deepCopy().without("data"));
      parts.add(ByteBuffer.wrap(head, 0, head.length - 1));
      parts.add(ascii(",\"data\":["));
      for (int i = 0; i < items.size(); i++) {
        Item item = items.get(i);
        Optional<ByteBuffer> written =
            item.fits(base64)
                ? Optional.of(ByteBuffer.wrap(bytes, item.start(), item.end() - item.start()))
                : rewrite(item, i, base64).map(ByteBuffer::wrap);
        if (written.isEmpty()) {
          return Optional.empty();
        }
        parts.add(ascii(i == 0 ? "" : ","));
        parts.add(written.get());
      }
      parts.add(ascii("]}"));
      ByteBuffer all =
          ByteBuffer.allocate(
              parts.stream().mapToInt(ByteBuffer::remaining).reduce(0, Math::addExact));
      parts.forEach(all::put);
      return Optional.of(all.array());
    }

    private Optional<byte[]> rewrite(Item item, int position, boolean base64) {
      if (!(ProviderJson.parse(bytes, item.start(), item.end()) instanceof ObjectNode object)) {
        return Optional.empty();
      }
      object.put("object", "embedding").put("index", object.path("index").asInt(position));
      JsonNode vector = object.path("embedding");
      if (base64 && vector.isArray() && vector.valueStream().allMatch(JsonNode::isNumber)) {
        ByteBuffer packed =
            ByteBuffer.allocate(Float.BYTES * vector.size()).order(ByteOrder.LITTLE_ENDIAN);
        vector.forEach(it -> packed.putFloat(it.floatValue()));
        object.put("embedding", Base64.getEncoder().encodeToString(packed.array()));
      } else if (!base64 && vector.isTextual()) {
        try {
          ByteBuffer packed =
              ByteBuffer.wrap(Base64.getDecoder().decode(vector.textValue()))
                  .order(ByteOrder.LITTLE_ENDIAN);
          ArrayNode numbers = object.putArray("embedding");
          while (packed.remaining() >= Float.BYTES) {
            numbers.add(packed.getFloat());
          }
        } catch (IllegalArgumentException _) {
          return Optional.empty();
        }
      } else if (!(base64 ? vector.isTextual() : vector.isArray())) {
        return Optional.empty();
      }
      return Optional.of(RawJson.serialize(object));
    }

    private static ByteBuffer ascii(String text) {
      return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
    }
  }
}
