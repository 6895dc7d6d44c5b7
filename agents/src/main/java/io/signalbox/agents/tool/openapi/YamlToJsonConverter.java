package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.MappingStartEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;

/**
 * Converts YAML to JSON event by event. Scalars follow YAML 1.2, so {@code on}, {@code no}, dates,
 * times and numbers with leading zeros are strings. Unlike the converter of workflow definitions,
 * it builds no tree, because an API's document can be very large, and it accepts merge keys and
 * repeated keys.
 */
final class YamlToJsonConverter {
  /** Matches numbers that JSON writes identically, which are therefore unambiguous. */
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?");

  private final BoundedBuffer out;
  private final JsonGenerator json;
  private final Iterator<Event> events;
  private final Map<String, ByteRange> anchors = new HashMap<>();

  private YamlToJsonConverter(String text, int maxBytes) throws IOException {
    var options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE); // The size of the input is already limited.
    this.events = new org.yaml.snakeyaml.Yaml(options).parse(new StringReader(text)).iterator();
    this.out = new BoundedBuffer(maxBytes);
    this.json = OpenApiSource.MAPPER.createGenerator(out);
  }

  /**
   * Converts the first document in the text.
   *
   * @param maxBytes the maximum size of the result in bytes, including expanded aliases
   */
  static byte[] toJson(String text, int maxBytes) throws IOException {
    try {
      var yaml = new YamlToJsonConverter(text, maxBytes);
      while (yaml.events.hasNext()) {
        if (yaml.events.next() instanceof NodeEvent node) {
          yaml.writeValue(node, 0);
          break;
        }
      }
      yaml.json.close();
      return yaml.out.toByteArray();
    } catch (YAMLException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void requireDepth(int depth) throws IOException {
    if (depth > OpenApiSource.MAX_DEPTH) {
      throw new IOException("it is nested deeper than " + OpenApiSource.MAX_DEPTH + " levels");
    }
  }

  private void writeValue(NodeEvent node, int depth) throws IOException {
    requireDepth(depth);
    if (node instanceof AliasEvent alias) {
      writeAlias(alias.getAnchor());
      return;
    }
    json.flush();
    int start = out.size();
    switch (node) {
      case ScalarEvent scalar -> writeScalar(scalar);
      case SequenceStartEvent _ -> {
        json.writeStartArray();
        for (var next = events.next(); !(next instanceof SequenceEndEvent); next = events.next()) {
          writeValue((NodeEvent) next, depth + 1);
        }
        json.writeEndArray();
      }
      case MappingStartEvent _ -> writeMapping(depth);
      default -> throw new IOException("it has an unexpected " + node.getEventId());
    }
    if (node.getAnchor() != null) {
      json.flush();
      anchors.put(node.getAnchor(), out.since(start));
    }
  }

  private void writeMapping(int depth) throws IOException {
    var names = new HashSet<String>();
    json.writeStartObject();
    for (var next = events.next(); !(next instanceof MappingEndEvent); next = events.next()) {
      if (!(next instanceof ScalarEvent key)) {
        throw new IOException("it has a key that is not a string");
      }
      var value = (NodeEvent) events.next();
      if (key.getValue().equals("<<") && key.isPlain()) {
        merge(value, names, depth + 1);
      } else {
        names.add(key.getValue());
        json.writeFieldName(key.getValue());
        writeValue(value, depth + 1);
      }
    }
    json.writeEndObject();
  }

  /**
   * Handles {@code <<: *base} and {@code <<: [*one, *other]} by adding the fields that are not yet
   * present.
   */
  private void merge(NodeEvent value, Set<String> names, int depth) throws IOException {
    requireDepth(depth);
    if (value instanceof SequenceStartEvent) {
      for (var next = events.next(); !(next instanceof SequenceEndEvent); next = events.next()) {
        merge((NodeEvent) next, names, depth + 1);
      }
      return;
    }
    if (!(value instanceof AliasEvent alias)) {
      throw new IOException("'<<' must name an anchor");
    }
    try (var parser = parser(alias.getAnchor())) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          var name = parser.currentName();
          parser.nextToken();
          if (names.add(name)) {
            json.writeFieldName(name);
            json.copyCurrentStructure(parser);
          } else {
            parser.skipChildren();
          }
        }
      }
    }
  }

  private void writeAlias(String anchor) throws IOException {
    try (var parser = parser(anchor)) {
      parser.nextToken();
      json.copyCurrentStructure(parser);
    }
  }

  /** Returns a parser for the JSON that was written for the anchor. */
  private JsonParser parser(String anchor) throws IOException {
    var part = anchors.get(anchor);
    if (part == null) {
      throw new IOException("it has no anchor '" + anchor + "' before its alias");
    }
    json.flush();
    return out.read(part);
  }

  private void writeScalar(ScalarEvent scalar) throws IOException {
    var text = scalar.getValue();
    boolean plain = scalar.isPlain() && scalar.getTag() == null;
    switch (plain ? text.toLowerCase(Locale.ROOT) : "text") {
      case "", "~", "null" -> json.writeNull();
      case "true" -> json.writeBoolean(true);
      case "false" -> json.writeBoolean(false);
      default -> {
        if (plain && NUMBER.matcher(text).matches()) {
          json.writeNumber(text);
        } else {
          json.writeString(text);
        }
      }
    }
  }

  /** A buffer with a size limit, because nested aliases could otherwise exhaust memory. */
  private static final class BoundedBuffer extends ByteArrayOutputStream {
    private final int maxBytes;
    private long bytesRead;

    BoundedBuffer(int maxBytes) {
      this.maxBytes = maxBytes;
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      if (count + length > maxBytes) {
        throw new YAMLException("it expands to more than " + maxBytes + " bytes");
      }
      super.write(bytes, from, length);
    }

    /** Returns the range written since the given offset, without a leading separator. */
    synchronized ByteRange since(int start) {
      int from = buf[start] == ':' || buf[start] == ',' ? start + 1 : start;
      return new ByteRange(from, count - from);
    }

    /** A merge may read much and write nothing, so reading has a limit too. */
    synchronized JsonParser read(ByteRange part) throws IOException {
      bytesRead += part.length();
      if (bytesRead > 2L * maxBytes) {
        throw new IOException("it expands to more than " + maxBytes + " bytes");
      }
      return OpenApiSource.MAPPER.createParser(buf, part.start(), part.length());
    }
  }

  private record ByteRange(int start, int length) {}
}
