package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * A JSON object that is kept as the bytes that its sender wrote. One pass checks the syntax and
 * finds the top-level fields and the elements of top-level arrays, so that a large request can be
 * read, stored and forwarded in parts without building a tree. Instances are immutable.
 */
public final class RawJson {
  private static final int MAX_FIELDS = 256;
  private static final int MAX_ELEMENTS = 200_000;

  private static final int MAX_DEPTH = 200;
  private static final int MAX_REQUEST_TOKENS = 1_000_000;
  private static final int MAX_SHORT_BYTES = 256;
  private static final int NO_LIMIT = -1;
  private static final JsonFactory FACTORY = factory(NO_LIMIT);
  private static final JsonFactory REQUEST_FACTORY = factory(MAX_REQUEST_TOKENS);

  private final byte[] bytes;
  private final Map<String, Field> fields;
  private final Optional<FieldCache> cache;

  /** A call reads fields such as the model and the output limit many times. */
  private final Map<String, JsonNode> shortScalars = new ConcurrentHashMap<>();

  /** A range of the bytes. The end is exclusive. */
  public record Span(int start, int end) {
    public int length() {
      return end - start;
    }
  }

  private record Field(int nameStart, Span value, List<Span> elements) {}

  /** Keeps what has been read from the requests of one caller. */
  public interface FieldCache {
    <T> T get(Record key, ToLongFunction<T> length, Supplier<T> compute);
  }

  /**
   * Reads one top-level field, and nothing else. An instance must be a constant, because it is a
   * part of the key of its results, which must not be changed.
   */
  public record FieldReader<T>(BiFunction<RawJson, String, T> function) {}

  /** Parses a field into a tree that others may share. */
  public static final FieldReader<JsonNode> SHARED_TREE = new FieldReader<>(RawJson::field);

  private record FieldKey(FieldReader<?> reader, String bytes) {}

  private RawJson(byte[] bytes, Map<String, Field> fields) {
    this(bytes, fields, Optional.empty());
  }

  private RawJson(byte[] bytes, Map<String, Field> fields, Optional<FieldCache> cache) {
    this.bytes = bytes;
    this.fields = fields;
    this.cache = cache;
  }

  /**
   * Scans UTF-8 bytes, which the caller must not change afterwards. Repeated names are refused,
   * because the gateway and the provider might each read another value.
   *
   * @throws RefusalException if the bytes are not one JSON object
   */
  public static RawJson scan(byte[] bytes) {
    return scan(bytes, FACTORY);
  }

  /** Scans a caller's request, which may also have only a limited number of JSON tokens. */
  public static RawJson scanRequest(byte[] bytes) {
    return scan(bytes, REQUEST_FACTORY);
  }

  /** The body limit bounds a string, and one file may take up a whole request. */
  private static JsonFactory factory(int maxTokens) {
    return JsonFactory.builder()
        .streamReadConstraints(UntrustedJson.limits(MAX_DEPTH, maxTokens, Integer.MAX_VALUE))
        .streamWriteConstraints(StreamWriteConstraints.builder().maxNestingDepth(MAX_DEPTH).build())
        .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
        .disable(JsonFactory.Feature.CHARSET_DETECTION)
        .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
        .build();
  }

  private static RawJson scan(byte[] bytes, JsonFactory factory) {
    int start = startsWithByteOrderMark(bytes) ? 3 : 0;
    byte[] json = start == 0 ? bytes : Arrays.copyOfRange(bytes, start, bytes.length);
    try (JsonParser parser = factory.createParser(json)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        throw RefusalException.invalid("The body must be a JSON object.");
      }
      Map<String, Field> fields = scanFields(parser);
      if (parser.nextToken() != null) {
        throw RefusalException.invalid("The body is malformed JSON: text follows the object.");
      }
      return new RawJson(json, fields);
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      var place = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
      throw RefusalException.invalid(
          "The body is malformed JSON%s: %s".formatted(place, UntrustedJson.describe(e)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Serializes a tree. It notes the ranges while it writes, and has the limits of {@link #scan}.
   */
  public static RawJson of(JsonNode object) {
    return of(object, UnaryOperator.identity());
  }

  /** Serializes a tree to the same bytes, and copies those of the texts that the cache has. */
  public static RawJson of(JsonNode object, EncodedTextCache texts) {
    return of(object, texts::decorate);
  }

  private static RawJson of(JsonNode object, UnaryOperator<JsonGenerator> decorator) {
    if (!object.isObject() || object.valueStream().anyMatch(it -> it.size() > MAX_ELEMENTS)) {
      return scan(serialize(object));
    }
    // The pool keeps the builder's largest block, so that the next body does not grow its own.
    BufferRecycler buffers = FACTORY._getBufferRecycler();
    try (var bytes = new ByteArrayBuilder(buffers);
        JsonGenerator out = decorator.apply(FACTORY.createGenerator(bytes))) {
      Map<String, Field> fields =
          writeFields(object, out, () -> bytes.size() + out.getOutputBuffered());
      out.flush();
      return new RawJson(bytes.getClearAndRelease(), fields);
    } catch (StreamConstraintsException _) {
      return scan(serialize(object)); // Its refusal names the limit.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      buffers.releaseToPool();
    }
  }

  /** The generator writes a comma or a colon only together with the token that follows it. */
  private static Map<String, Field> writeFields(
      JsonNode object, JsonGenerator out, IntSupplier position) throws IOException {
    SerializerProvider provider = Json.MAPPER.getSerializerProviderInstance();
    Map<String, Field> fields = new LinkedHashMap<>();
    Set<String> namesInAnyCase = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    out.writeStartObject();
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      addName(namesInAnyCase, field.getKey());
      int nameStart = position.getAsInt() + (fields.isEmpty() ? 0 : 1);
      out.writeFieldName(field.getKey());
      int start = position.getAsInt() + 1;
      List<Span> elements = new ArrayList<>();
      if (field.getValue().isArray()) {
        out.writeStartArray();
        for (JsonNode element : field.getValue()) {
          int elementStart = position.getAsInt() + (elements.isEmpty() ? 0 : 1);
          element.serialize(out, provider);
          elements.add(new Span(elementStart, position.getAsInt()));
        }
        out.writeEndArray();
      } else {
        field.getValue().serialize(out, provider);
      }
      fields.put(
          field.getKey(),
          new Field(nameStart, new Span(start, position.getAsInt()), List.copyOf(elements)));
    }
    out.writeEndObject();
    return fields;
  }

  /** Servers written in Go match names in any case. */
  private static void addName(Set<String> namesInAnyCase, String name) {
    if (!namesInAnyCase.add(name)) {
      throw RefusalException.invalid("The field '" + name + "' is repeated in another case.");
    }
    if (namesInAnyCase.size() > MAX_FIELDS) {
      throw RefusalException.invalid("The body may have at most " + MAX_FIELDS + " fields.");
    }
  }

  private static boolean startsWithByteOrderMark(byte[] bytes) {
    return bytes.length >= 3
        && bytes[0] == (byte) 0xEF
        && bytes[1] == (byte) 0xBB
        && bytes[2] == (byte) 0xBF;
  }

  private static Map<String, Field> scanFields(JsonParser parser) throws IOException {
    Map<String, Field> fields = new LinkedHashMap<>();
    Set<String> namesInAnyCase = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      int nameStart = tokenStart(parser);
      addName(namesInAnyCase, name);
      boolean isArray = parser.nextToken() == JsonToken.START_ARRAY;
      int start = tokenStart(parser);
      List<Span> elements = isArray ? scanElements(parser, name) : List.of();
      int end = isArray ? tokenStart(parser) + 1 : skipValue(parser);
      fields.put(name, new Field(nameStart, new Span(start, end), elements));
    }
    return fields;
  }

  private static List<Span> scanElements(JsonParser parser, String name) throws IOException {
    List<Span> elements = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      if (elements.size() == MAX_ELEMENTS) {
        throw RefusalException.invalid(
            "'" + name + "' may have at most " + MAX_ELEMENTS + " elements.");
      }
      elements.add(new Span(tokenStart(parser), skipValue(parser)));
    }
    return Collections.unmodifiableList(elements);
  }

  private static int tokenStart(JsonParser parser) {
    return (int) parser.currentTokenLocation().getByteOffset();
  }

  /** Skips the current value and returns its end. */
  private static int skipValue(JsonParser parser) throws IOException {
    if (parser.currentToken().isStructStart()) {
      parser.skipChildren();
      return tokenStart(parser) + 1;
    }
    if (parser.currentToken() != JsonToken.VALUE_STRING) {
      return tokenStart(parser) + parser.getTextLength();
    }
    parser.finishToken();
    return (int) parser.currentLocation().getByteOffset();
  }

  /** Returns the bytes without copying them. They must not be changed. */
  public byte[] bytes() {
    return bytes;
  }

  /** Returns the names of the top-level fields in order. */
  public Set<String> names() {
    return Collections.unmodifiableSet(fields.keySet());
  }

  /** Returns the range of a top-level field's value. */
  public Optional<Span> span(String name) {
    return Optional.ofNullable(fields.get(name)).map(Field::value);
  }

  /** Returns the ranges of a top-level array's elements, or none if the field is not an array. */
  public List<Span> elements(String name) {
    Field field = fields.get(name);
    return field == null ? List.of() : field.elements();
  }

  /** Parses a top-level field, or returns a missing node. */
  public JsonNode field(String name) {
    Field field = fields.get(name);
    if (field == null) {
      return MissingNode.getInstance();
    }
    Span value = field.value();
    boolean isMutable = bytes[value.start()] == '{' || bytes[value.start()] == '[';
    return isMutable || value.length() > MAX_SHORT_BYTES
        ? parse(value)
        : shortScalars.computeIfAbsent(name, _ -> parse(value));
  }

  /** Returns this object with a cache for {@link #read}. A changed copy has none. */
  public RawJson withCache(FieldCache other) {
    return new RawJson(bytes, fields, Optional.of(other));
  }

  /** Reads a field, unless the cache has the result for the same bytes. */
  public <T> T read(String name, FieldReader<T> reader) {
    Supplier<T> read = () -> reader.function().apply(this, name);
    Field field = fields.get(name);
    if (field == null || cache.isEmpty()) {
      return read.get();
    }
    Span value = field.value();
    String text = new String(bytes, value.start(), value.length(), StandardCharsets.ISO_8859_1);
    return cache.get().get(new FieldKey(reader, text), _ -> 2L * value.length(), read);
  }

  /** Parses one value into a new tree. */
  public JsonNode parse(Span span) {
    try (JsonParser parser = FACTORY.createParser(bytes, span.start(), span.length())) {
      return Json.MAPPER.readTree(parser);
    } catch (IOException | NumberFormatException e) {
      throw RefusalException.invalid("The body is malformed JSON: " + e.getMessage());
    }
  }

  /** Parses the whole object into a new tree. */
  public ObjectNode tree() {
    return (ObjectNode) parse(new Span(0, bytes.length));
  }

  /** Returns a copy in which one top-level field is set. All other bytes stay as they are. */
  public RawJson with(String name, JsonNode value) {
    byte[] serialized = serialize(value);
    Field field = fields.get(name);
    if (field != null) {
      return Arrays.equals(
              bytes, field.value().start(), field.value().end(), serialized, 0, serialized.length)
          ? this
          : splice(field.value(), serialized, name, value.isArray());
    }
    ByteArrayOutputStream added = new ByteArrayOutputStream();
    if (!fields.isEmpty()) {
      added.write(',');
    }
    added.writeBytes(serialize(TextNode.valueOf(name)));
    added.write(':');
    added.writeBytes(serialized);
    int end = closingBrace();
    byte[] extended = replace(new Span(end, end), added.toByteArray());
    if (value.isArray()) {
      return scan(extended);
    }
    Map<String, Field> all = new LinkedHashMap<>(fields);
    int valueEnd = end + added.size();
    int nameStart = fields.isEmpty() ? end : end + 1;
    all.put(
        name, new Field(nameStart, new Span(valueEnd - serialized.length, valueEnd), List.of()));
    return new RawJson(extended, all);
  }

  /** Returns a copy without a top-level field. */
  public RawJson without(String name) {
    Field removed = fields.get(name);
    if (removed == null) {
      return this;
    }
    List<Field> all = List.copyOf(fields.values());
    int index = all.indexOf(removed);
    Span range =
        index + 1 < all.size()
            ? new Span(removed.nameStart(), all.get(index + 1).nameStart())
            : new Span(
                index == 0 ? removed.nameStart() : all.get(index - 1).value().end(),
                removed.value().end());
    return scan(replace(range, new byte[0]));
  }

  /** Replaces a field's value and moves the later ranges, which is cheaper than a new scan. */
  private RawJson splice(Span old, byte[] value, String name, boolean isArray) {
    byte[] replaced = replace(old, value);
    if (isArray) {
      return scan(replaced);
    }
    int shift = value.length - old.length();
    Map<String, Field> moved = new LinkedHashMap<>();
    fields.forEach(
        (key, it) ->
            moved.put(
                key,
                key.equals(name)
                    ? new Field(it.nameStart(), new Span(old.start(), old.end() + shift), List.of())
                    : it.nameStart() < old.start() ? it : move(it, shift)));
    return new RawJson(replaced, moved);
  }

  private static Field move(Field field, int shift) {
    UnaryOperator<Span> move = it -> new Span(it.start() + shift, it.end() + shift);
    var elements = field.elements().stream().map(move).toList();
    return new Field(field.nameStart() + shift, move.apply(field.value()), elements);
  }

  private byte[] replace(Span range, byte[] replacement) {
    return ByteBuffer.allocate(bytes.length - range.length() + replacement.length)
        .put(bytes, 0, range.start())
        .put(replacement)
        .put(bytes, range.end(), bytes.length - range.end())
        .array();
  }

  private int closingBrace() {
    int end = bytes.length - 1;
    while (bytes[end] != '}') {
      end--;
    }
    return end;
  }

  /** Serializes any value to UTF-8. */
  public static byte[] serialize(JsonNode value) {
    try {
      return Json.MAPPER.writeValueAsBytes(value);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Describes only the size, so that no prompt reaches a log. */
  @Override
  public String toString() {
    return "RawJson[" + bytes.length + " bytes]";
  }
}
