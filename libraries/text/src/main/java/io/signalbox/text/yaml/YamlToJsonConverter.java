package io.signalbox.text.yaml;

import static io.signalbox.text.yaml.YamlDialect.STRICT;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.MappingEndEvent;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceEndEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserException;

/** Converts YAML to JSON event by event, because a large document would not fit into a tree. */
public final class YamlToJsonConverter {
  private static final int MAX_DEPTH = 200;

  /** Reads any result, whose size and depth are already limited. */
  public static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder().maxNameLength(Integer.MAX_VALUE).build())
          .build();

  private final YamlDialect dialect;
  private final int maxNodes;
  private final BoundedBuffer out;
  private final JsonGenerator json;
  private final Iterator<Event> events;
  private final Map<String, ByteRange> anchors = new HashMap<>();
  private int nodes;

  /** The latest node of each anchor in the strict dialect, including keys and unfinished nodes. */
  private final Map<String, NodeEvent> declared = new HashMap<>();

  private YamlToJsonConverter(String text, YamlDialect dialect, int maxBytes, int maxNodes)
      throws IOException {
    this.dialect = dialect;
    this.maxNodes = maxNodes;
    var options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE); // The size of the input is already limited.
    this.events = new org.yaml.snakeyaml.Yaml(options).parse(new StringReader(text)).iterator();
    this.out = new BoundedBuffer(maxBytes);
    this.json = JSON.createGenerator(out);
  }

  /**
   * Converts a document, or returns no bytes if the text has none. The limits apply to the result,
   * in which aliases are expanded.
   *
   * @throws IOException with the syntax error as its cause, or with the refusal of a rule or limit
   */
  public static byte[] toJson(String text, YamlDialect dialect, int maxBytes, int maxNodes)
      throws IOException {
    try {
      return new YamlToJsonConverter(text, dialect, maxBytes, maxNodes).convert();
    } catch (YAMLException | RefusalException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private byte[] convert() throws IOException {
    while ((nodes == 0 || dialect == STRICT) && events.hasNext()) {
      if (events.next() instanceof NodeEvent node) {
        if (nodes > 0) {
          throw syntaxError("it has a second document", node);
        }
        writeValue(node, 0);
      }
    }
    json.close();
    return out.toByteArray();
  }

  /** Checks a node, notes its anchor, and resolves an alias of a declared scalar. */
  private NodeEvent enter(NodeEvent node, int depth) {
    if (node instanceof AliasEvent) {
      return declared.get(node.getAnchor()) instanceof ScalarEvent scalar ? scalar : node;
    }
    if (depth > MAX_DEPTH) {
      throw syntaxError("it is nested deeper than " + MAX_DEPTH + " levels", node);
    }
    String tag =
        node instanceof ScalarEvent it ? it.getTag() : ((CollectionStartEvent) node).getTag();
    if (dialect == STRICT && tag != null && new Tag(tag).isCustomGlobal()) {
      throw syntaxError("Global tag is not allowed: " + tag, node);
    }
    if (dialect == STRICT && node.getAnchor() != null) {
      declared.put(node.getAnchor(), node);
      anchors.remove(node.getAnchor());
    }
    return node;
  }

  private void writeValue(NodeEvent event, int depth) throws IOException {
    NodeEvent node = enter(event, depth);
    if (node instanceof AliasEvent alias) {
      try (var parser = parser(alias)) {
        copyNextValue(parser);
      }
      return;
    }
    countNode();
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
      default -> writeMapping(depth);
    }
    // In the strict dialect, a node inside this one may have taken over its anchor.
    if (node.getAnchor() != null && !(dialect == STRICT && anchors.containsKey(node.getAnchor()))) {
      json.flush();
      anchors.put(node.getAnchor(), out.since(start));
    }
  }

  private void writeMapping(int depth) throws IOException {
    var names = new HashSet<String>();
    json.writeStartObject();
    for (var next = events.next(); !(next instanceof MappingEndEvent); next = events.next()) {
      if (!(enter((NodeEvent) next, depth + 1) instanceof ScalarEvent key)) {
        throw errorAt(json.getOutputContext().getParent(), "a key must be a string");
      }
      String name = key.getValue();
      boolean isMerge = name.equals("<<") && key.isPlain();
      if (isMerge && dialect != STRICT) {
        merge((NodeEvent) events.next(), names, depth + 1);
        continue;
      }
      json.writeFieldName(name);
      if (isMerge) {
        throw errorAt(json.getOutputContext(), "merge keys are not supported; write the keys out");
      }
      if (!names.add(name) && dialect == STRICT) {
        throw errorAt(
            json.getOutputContext(),
            "the key '%s' appears twice (again in line %d)"
                .formatted(name, key.getStartMark().getLine() + 1));
      }
      writeValue((NodeEvent) events.next(), depth + 1);
    }
    json.writeEndObject();
  }

  /**
   * Handles {@code <<: *base} and {@code <<: [*one, *other]} by adding the fields that are not yet
   * present.
   */
  private void merge(NodeEvent value, Set<String> names, int depth) throws IOException {
    if (enter(value, depth) instanceof SequenceStartEvent) {
      for (var next = events.next(); !(next instanceof SequenceEndEvent); next = events.next()) {
        merge((NodeEvent) next, names, depth + 1);
      }
      return;
    }
    if (!(value instanceof AliasEvent alias)) {
      throw syntaxError("'<<' must name an anchor", value);
    }
    try (var parser = parser(alias)) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
          var name = parser.currentName();
          if (names.add(name)) {
            json.writeFieldName(name);
            copyNextValue(parser);
          } else {
            parser.nextToken();
            parser.skipChildren();
          }
        }
      }
    }
  }

  private void copyNextValue(JsonParser parser) throws IOException {
    int depth = json.getOutputContext().getNestingDepth();
    do {
      JsonToken token = parser.nextToken();
      if (token.isScalarValue() || token.isStructStart()) {
        countNode();
      }
      if (token.isStructStart() && json.getOutputContext().getNestingDepth() > MAX_DEPTH) {
        throw tooLarge("is nested deeper than " + MAX_DEPTH + " levels");
      }
      if (token.isNumeric() && dialect == STRICT) {
        json.writeNumber(parser.getText());
      } else {
        json.copyCurrentEvent(parser);
      }
    } while (json.getOutputContext().getNestingDepth() > depth);
  }

  /** Returns a parser for the JSON that was written for the alias's anchor. */
  private JsonParser parser(AliasEvent alias) throws IOException {
    var part = anchors.get(alias.getAnchor());
    if (part != null) {
      return out.read(part);
    }
    if (!declared.containsKey(alias.getAnchor())) {
      throw syntaxError("found undefined alias " + alias.getAnchor(), alias);
    }
    json.writeNull(); // This moves the pointer to the alias.
    throw errorAt(json.getOutputContext(), "an alias may not refer to a node that contains it");
  }

  private void writeScalar(ScalarEvent scalar) throws IOException {
    var literal = dialect.literal(scalar);
    if (literal.isPresent()) {
      json.writeRawValue(literal.get());
    } else {
      json.writeString(scalar.getValue());
    }
  }

  private void countNode() {
    if (++nodes > maxNodes) {
      throw tooLarge("has more than " + maxNodes + " nodes");
    }
  }

  private static RefusalException tooLarge(String problem) {
    return RefusalException.invalid(problem + " once aliases are expanded");
  }

  private static RefusalException errorAt(JsonStreamContext place, String message) {
    var error = new ValidationError(place.pathAsPointer().toString(), message);
    return new RefusalException(new Refusal.Invalid(message, List.of(error)));
  }

  private static YAMLException syntaxError(String problem, Event event) {
    return new ParserException(null, null, problem, event.getStartMark());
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
        throw RefusalException.invalid("it expands to more than " + maxBytes + " bytes");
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
        throw RefusalException.invalid("it expands to more than " + maxBytes + " bytes");
      }
      return JSON.createParser(buf, part.start(), part.length());
    }
  }

  private record ByteRange(int start, int length) {}
}
