package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** A request as the blocks of its parts. Splitting and joining it preserves every byte. */
record SplitRequest(Map<RequestPart, List<RequestBlock>> parts) {
  private static final Set<String> SYSTEM_ROLES = Set.of("system", "developer");

  List<RequestBlock> blocks(RequestPart part) {
    return parts.getOrDefault(part, List.of());
  }

  static SplitRequest of(ClientRequest request) {
    RawJson body = request.body();
    ModelApi api = request.api();
    List<RequestBlock> messages = blocks(body, api.messagesField());
    List<RequestBlock> system = blocks(body, api.systemField());
    if (system.isEmpty() && api == ModelApi.GEMINI) {
      system = blocks(body, "system_instruction");
    }
    if (system.isEmpty()) {
      // A system message that changes must not make the whole conversation new.
      int count = 0;
      while (count < messages.size() && isSystemRole(messages.get(count).role())) {
        count++;
      }
      system = messages.subList(0, count);
      messages = messages.subList(count, messages.size());
    }
    Map<RequestPart, List<RequestBlock>> parts = new EnumMap<>(RequestPart.class);
    parts.put(RequestPart.TOOLS, blocks(body, ModelApi.TOOLS_FIELD));
    parts.put(RequestPart.SYSTEM, system);
    parts.put(RequestPart.MESSAGES, messages);
    parts.put(RequestPart.ENVELOPE, List.of(envelope(request, parts)));
    return new SplitRequest(parts);
  }

  static boolean isSystemRole(String role) {
    return SYSTEM_ROLES.contains(role);
  }

  private static List<RequestBlock> blocks(RawJson body, String field) {
    Optional<RawJson.Span> value = field.isEmpty() ? Optional.empty() : body.span(field);
    if (value.isEmpty()) {
      return List.of();
    }
    byte[] bytes = body.bytes();
    byte first = bytes[value.get().start()];
    if (first == '"' || first == '{') {
      return List.of(new RequestBlock(bytes, value.get().start(), value.get().end()));
    }
    List<RequestBlock> blocks = new ArrayList<>();
    for (RawJson.Span element : body.elements(field)) {
      int start = blocks.isEmpty() ? element.start() : blocks.getLast().end();
      blocks.add(new RequestBlock(bytes, start, element.end()));
    }
    return blocks;
  }

  /**
   * Writes a header in JSON, a line feed, and the body in which one byte stands for each part. That
   * byte is the part's index, a control character that JSON text cannot contain.
   */
  private static RequestBlock envelope(
      ClientRequest request, Map<RequestPart, List<RequestBlock>> parts) {
    ArrayNode header =
        Json.MAPPER
            .createArrayNode()
            .add(request.api().id())
            .add(request.model())
            .add(request.stream());
    new TreeMap<>(request.headers()).forEach(header.addObject()::put);
    ByteArrayOutputStream out = new ByteArrayOutputStream(256);
    out.writeBytes(RawJson.serialize(header));
    out.write('\n');
    Map<Integer, RequestPart> byStart = new TreeMap<>();
    parts.forEach(
        (part, blocks) -> {
          if (!blocks.isEmpty()) {
            byStart.put(blocks.getFirst().start(), part);
          }
        });
    byte[] body = request.body().bytes();
    int copied = 0;
    for (Map.Entry<Integer, RequestPart> cut : byStart.entrySet()) {
      out.write(body, copied, cut.getKey() - copied);
      out.write(cut.getValue().index());
      copied = parts.getOrDefault(cut.getValue(), List.of()).getLast().end();
    }
    out.write(body, copied, body.length - copied);
    return RequestBlock.of(out.toByteArray());
  }

  /** Returns the request that was split. */
  ClientRequest join() {
    RequestBlock envelope = blocks(RequestPart.ENVELOPE).getFirst();
    byte[] bytes = envelope.source();
    int lineFeed = envelope.start();
    while (bytes[lineFeed] != '\n') {
      lineFeed++;
    }
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    RequestPart[] all = RequestPart.values();
    int copied = lineFeed + 1;
    for (int i = copied; i < envelope.end(); i++) {
      if (bytes[i] > 0 && bytes[i] < all.length) {
        body.write(bytes, copied, i - copied);
        blocks(all[bytes[i]]).forEach(it -> body.write(it.source(), it.start(), it.length()));
        copied = i + 1;
      }
    }
    body.write(bytes, copied, envelope.end() - copied);
    JsonNode header = new RequestBlock(bytes, envelope.start(), lineFeed).parse();
    Map<String, String> headers = new HashMap<>();
    header.path(3).forEachEntry((name, value) -> headers.put(name, value.asText()));
    ModelApi api = ModelApi.parse(header.path(0).asText()).orElseThrow();
    RawJson json = RawJson.scan(body.toByteArray());
    return new ClientRequest(
        api, header.path(1).asText(), header.path(2).asBoolean(), json, headers);
  }

  /** The parts of a request, each of which is stored as a chain of its own. */
  enum RequestPart {
    /** The model, the forwarded headers, and all of the body that is in no other part. */
    ENVELOPE(0),
    TOOLS(1),
    SYSTEM(2),
    MESSAGES(3);

    private final int index;

    RequestPart(int index) {
      this.index = index;
    }

    /** Returns the part's position, which stored data uses. */
    int index() {
      return index;
    }
  }

  /**
   * The bytes of one message, tool or part of a system prompt. They include the comma and white
   * space before the value, so that the blocks of a part add up to exactly the bytes that the
   * client sent.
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
}
