package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.invalid;
import static io.signalbox.formats.responses.ResponsesJson.mayHaveField;
import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.optionalString;
import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves the references of a request to earlier responses and their items, so that a conversation
 * can continue at any provider, whether or not that provider stored it.
 */
public final class ResponsesHistory {
  /** The most references that one request may have, and the longest chain that is followed. */
  public static final int MAX_REFERENCES = 500;

  private static final String PREVIOUS = "previous_response_id";
  private static final String INPUT = "input";
  private static final String ITEM_REFERENCE = "item_reference";

  /** References are small and can be repeated, so the result needs a limit of its own. */
  private static final int MAX_EXPANDED_BYTES = 64 << 20;

  private ResponsesHistory() {}

  /**
   * Returns the distinct ids that a request refers to, beginning with its previous response.
   *
   * @throws RefusalException if a reference is malformed or there are too many
   */
  public static List<String> referencedIds(RawJson request) {
    Stream<String> references =
        request.elements(INPUT).stream().flatMap(it -> referenceAt(request, it).stream());
    List<String> itemIds = references.limit(MAX_REFERENCES + 1).toList();
    if (itemIds.size() > MAX_REFERENCES) {
      throw invalid(
          INPUT, "may have at most " + MAX_REFERENCES + " references. Send the items themselves.");
    }
    return Stream.concat(previousId(request).stream(), itemIds.stream()).distinct().toList();
  }

  /**
   * Returns the request with the earlier input and output items in place of its references. The
   * earlier instructions do not carry over. Input items keep their bytes, and a request without
   * references is returned as it is.
   *
   * @param find returns the call that the id of a response or an item belongs to, or throws
   */
  public static RawJson expand(RawJson request, Function<String, EarlierExchange> find) {
    if (referencedIds(request).isEmpty()) {
      return request;
    }
    Map<String, EarlierExchange> found = new HashMap<>();
    Function<String, EarlierExchange> findOnce = id -> found.computeIfAbsent(id, find);
    Deque<EarlierExchange> chain = new ArrayDeque<>();
    for (Optional<String> id = previousId(request);
        id.isPresent();
        id = previousId(chain.getFirst().request())) {
      if (chain.size() == MAX_REFERENCES) {
        throw invalid(
            PREVIOUS,
            "continues more than "
                + MAX_REFERENCES
                + " responses. Send the conversation in 'input'.");
      }
      chain.addFirst(findOnce.apply(id.get()));
    }
    ByteArrayOutputStream items = new ByteArrayOutputStream();
    for (EarlierExchange past : chain) {
      appendInput(past.request(), findOnce, items);
      objects(past.response(), "output").forEach(it -> appendOutput(past, it, items));
    }
    appendInput(request, findOnce, items);
    return withInput(request.without(PREVIOUS), items.toByteArray());
  }

  /**
   * Returns the ids by which a client can refer to a response: its own, then those of its items.
   */
  public static List<String> clientIds(JsonNode response) {
    var objects = Stream.concat(Stream.of(response), objects(response, "output").stream());
    return objects.flatMap(it -> optionalString(it, "id").stream()).distinct().toList();
  }

  private static Optional<String> previousId(RawJson request) {
    JsonNode id = request.field(PREVIOUS);
    if (!id.isTextual() && !id.isNull() && !id.isMissingNode()) {
      throw invalid(PREVIOUS, "must be the id of a response.");
    }
    return Optional.ofNullable(id.textValue());
  }

  /** Reads an item only as far as its type, which is usually its first field. */
  private static Optional<String> referenceAt(RawJson request, RawJson.Span item) {
    if (request.bytes()[item.start()] != '{' || !mayHaveField(request.bytes(), item, "id")) {
      return Optional.empty();
    }
    try (JsonParser parser =
        Json.MAPPER.createParser(request.bytes(), item.start(), item.length())) {
      Optional<String> id = Optional.empty();
      boolean declared = false;
      boolean hasRole = false;
      parser.nextToken();
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        boolean isString = parser.nextToken() == JsonToken.VALUE_STRING;
        if (isString && name.equals("type")) {
          if (!parser.getText().equals(ITEM_REFERENCE)) {
            return Optional.empty();
          }
          declared = true;
        } else if (isString && name.equals("id")) {
          id = Optional.of(parser.getText());
        }
        hasRole |= isString && name.equals("role");
        parser.skipChildren();
      }
      return declared || !hasRole ? id : Optional.empty();
    } catch (IOException _) {
      throw invalid(INPUT, "has an item whose id or type is too long.");
    }
  }

  private static void appendInput(
      RawJson request, Function<String, EarlierExchange> find, ByteArrayOutputStream items) {
    if (request.span(INPUT).filter(it -> request.bytes()[it.start()] != '[').isPresent()) {
      JsonNode input = request.field(INPUT);
      if (input.isTextual()) {
        append(Json.object().put("role", "user").set("content", input), items);
      } else if (!input.isNull()) {
        throw invalid(INPUT, "must be a string or a list of items.");
      }
    }
    for (RawJson.Span item : request.elements(INPUT)) {
      referenceAt(request, item)
          .ifPresentOrElse(
              id -> appendReferenced(id, find.apply(id), items),
              () -> append(request.bytes(), item, items));
    }
  }

  private static void appendReferenced(
      String id, EarlierExchange past, ByteArrayOutputStream items) {
    String missing =
        "refers to the item " + quote(id) + ", which does not exist. Send the item itself.";
    Stream<ObjectNode> matching =
        objects(past.response(), "output").stream().filter(it -> string(it, "id").equals(id));
    ObjectNode item = matching.findFirst().orElseThrow(() -> invalid(INPUT, missing));
    appendOutput(past, item, items);
  }

  /**
   * OpenAI looks reasoning up by its id unless the item has encrypted content, and it requires the
   * reasoning for each item whose id it knows. If it stored nothing, both must be left out.
   */
  private static void appendOutput(
      EarlierExchange past, ObjectNode item, ByteArrayOutputStream items) {
    boolean reasoningIsLost =
        past.response().path("store").equals(BooleanNode.FALSE)
            && objects(past.response(), "output").stream()
                .anyMatch(ResponsesHistory::isBareReasoning);
    if (!reasoningIsLost) {
      append(item, items);
    } else if (!isBareReasoning(item)) {
      boolean idIsOptional = item.has("call_id") || item.has("role");
      append(idIsOptional ? shallowCopy(item).without("id") : item, items);
    }
  }

  private static boolean isBareReasoning(JsonNode item) {
    return string(item, "type").equals("reasoning")
        && !item.hasNonNull("encrypted_content")
        && item.path("content").isEmpty();
  }

  private static void append(JsonNode item, ByteArrayOutputStream items) {
    byte[] bytes = RawJson.serialize(item);
    append(bytes, new RawJson.Span(0, bytes.length), items);
  }

  private static void append(byte[] bytes, RawJson.Span item, ByteArrayOutputStream items) {
    if (items.size() + item.length() > MAX_EXPANDED_BYTES) {
      throw invalid(
          INPUT,
          "is larger than "
              + (MAX_EXPANDED_BYTES >> 20)
              + " MiB together with the items that it refers to. Shorten the conversation.");
    }
    if (items.size() > 0) {
      items.write(',');
    }
    items.write(bytes, item.start(), item.length());
  }

  private static RawJson withInput(RawJson request, byte[] items) {
    RawJson frame = request.with(INPUT, NullNode.getInstance());
    RawJson.Span place = frame.span(INPUT).orElseThrow();
    byte[] bytes = frame.bytes();
    return RawJson.scan(
        ByteBuffer.allocate(bytes.length - place.length() + items.length + 2)
            .put(bytes, 0, place.start())
            .put((byte) '[')
            .put(items)
            .put((byte) ']')
            .put(bytes, place.end(), bytes.length - place.end())
            .array());
  }
}
