package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Extracts from a document the parts that one operation's request needs. Schemas that exceed the
 * size limit are omitted, and the service validates their values.
 */
final class Excerpt {
  /**
   * The limit in bytes of source text. The parsed tree and its validators need many times as much
   * memory.
   */
  static final int ROOM = 1 << 19;

  private static final Set<String> HEAD =
      Set.of(
          "/swagger",
          "/openapi",
          "/host",
          "/basePath",
          "/schemes",
          "/consumes",
          "/produces",
          "/security",
          "/servers",
          "/securityDefinitions",
          "/components/securitySchemes");

  private static final List<String> NEEDED =
      List.of(
          "operationId",
          "parameters",
          "requestBody",
          "servers",
          "security",
          "schemes",
          "consumes",
          "produces");

  /** Fields whose references are not followed, because a request does not use them. */
  private static final Set<String> BESIDE =
      Set.of("example", "examples", "links", "callbacks", "headers", "discriminator");

  private final Source source;
  private final ObjectNode root = Json.object();
  private final Set<String> asked = new HashSet<>();
  private int room = ROOM;

  private Excerpt(Source source) {
    this.source = source;
  }

  /**
   * Extracts the operation with this id, or with this method and path, such as {@code GET
   * /pets/{id}}.
   */
  static Read read(URI address, Source source, String id) throws Setback {
    var excerpt = new Excerpt(source);
    excerpt.copy(HEAD);
    var document = Document.of(address, excerpt.root);
    var found = Finder.find(source, id);
    var item = found.item();
    var wanted = new HashSet<>(Set.of(item + "/parameters", item + "/servers"));
    NEEDED.forEach(it -> wanted.add(found.pointer() + "/" + it));
    if (!excerpt.copy(wanted)) {
      throw Document.broken("the definition of '" + id + "' is longer than " + ROOM + " bytes");
    }
    excerpt.follow(excerpt.root);
    var accept = AnswerTypes.of(source, found.pointer());
    return new Read(new OperationReader(document, found, accept).read(id), ROOM - excerpt.room);
  }

  /**
   * An extracted operation.
   *
   * @param bytes the size of the source text that it was built from
   */
  record Read(Operation operation, int bytes) {}

  private void follow(JsonNode from) throws Setback {
    var next = new HashSet<String>();
    refer(from, false, next);
    while (!next.isEmpty()) {
      copy(next);
      var further = new HashSet<String>();
      next.forEach(it -> refer(root.at(it), false, further));
      next = further;
    }
  }

  /** Collects the pointers that are referenced and not yet copied. */
  private void refer(JsonNode node, boolean names, Set<String> places) {
    if (!names && node.path("$ref").isTextual()) {
      Refs.pointer(node.path("$ref").asText())
          .filter(it -> root.at(it).isMissingNode() && asked.add(it))
          .ifPresent(places::add);
    }
    for (var member : node.properties()) {
      if (names || !BESIDE.contains(member.getKey())) {
        refer(member.getValue(), !names && member.getKey().equals("properties"), places);
      }
    }
    if (node.isArray()) {
      node.forEach(it -> refer(it, false, places));
    }
  }

  /**
   * Copies the values at these pointers to the same positions in the excerpt. Returns whether all
   * of them fit within the size limit.
   */
  private boolean copy(Set<String> wanted) throws Setback {
    var copying = new Copying(wanted);
    source.visit(copying);
    return copying.whole;
  }

  private final class Copying implements Source.Visitor {
    private final Set<String> wanted;
    private final Set<String> above = new HashSet<>();
    private final String around;
    private boolean inside;
    private boolean past;
    private int found;
    private boolean whole = true;

    Copying(Set<String> wanted) {
      this.wanted = wanted;
      this.around = around(wanted);
      for (var pointer : wanted) {
        for (int i = pointer.lastIndexOf('/'); i > 0; i = pointer.lastIndexOf('/', i - 1)) {
          above.add(pointer.substring(0, i));
        }
      }
    }

    /** Returns the pointer prefix that contains all wanted values. The scan can stop after it. */
    private static String around(Set<String> wanted) {
      var first = wanted.iterator().next();
      int end = first.lastIndexOf('/');
      while (end > 0 && !all(wanted, first.substring(0, end + 1))) {
        end = first.lastIndexOf('/', end - 1);
      }
      return first.substring(0, end + 1);
    }

    private static boolean all(Set<String> wanted, String within) {
      return wanted.stream().allMatch(it -> it.startsWith(within));
    }

    private void look(String pointer) {
      boolean within = pointer.startsWith(around);
      past |= inside && !within;
      inside |= within;
    }

    @Override
    public boolean enters(String pointer) {
      look(pointer);
      return above.contains(pointer) && !wanted.contains(pointer);
    }

    /** An array that contains a wanted value is copied whole. */
    @Override
    public void passes(String pointer, JsonParser parser) throws IOException {
      look(pointer);
      if (!wanted.contains(pointer) && !above.contains(pointer)) {
        return;
      }
      int start = (int) parser.currentTokenLocation().getByteOffset();
      parser.skipChildren();
      parser.finishToken();
      int length = (int) parser.currentLocation().getByteOffset() - start;
      found++;
      if (length > room) {
        whole = false;
        return;
      }
      room -= length;
      var parent = root;
      var names = List.of(pointer.substring(1).split("/", -1));
      for (var name : names.subList(0, names.size() - 1)) {
        parent = parent.withObjectProperty(Refs.unescaped(name));
      }
      parent.set(Refs.unescaped(names.getLast()), source.tree(start, length));
    }

    @Override
    public boolean isDone() {
      return past || found == wanted.size();
    }
  }
}
