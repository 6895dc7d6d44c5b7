package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Resolves references within a document. External references are rejected, because they would let a
 * document access other addresses.
 */
record Refs(JsonNode root) {
  private static final int DEEPEST = 32;

  /** A node and its position in the document as an RFC 6901 pointer. */
  record At(String pointer, JsonNode node) {
    At at(String name) {
      return new At(pointer + "/" + escaped(name), node.path(name));
    }

    At at(int index) {
      return new At(pointer + "/" + index, node.path(index));
    }

    String text(String name) {
      return node.path(name).asText("");
    }
  }

  static String escaped(String name) {
    return name.replace("~", "~0").replace("/", "~1");
  }

  static String unescaped(String name) {
    return name.replace("~1", "/").replace("~0", "~");
  }

  /** Returns the node itself, or the target of its reference. */
  At resolve(At from) throws Setback {
    var at = from;
    for (int i = 0; i < DEEPEST; i++) {
      if (!at.node().path("$ref").isTextual()) {
        return at;
      }
      at = target(at.text("$ref"));
    }
    throw Document.broken("the references at " + from.pointer() + " form a cycle");
  }

  /** Returns the target of an internal reference, if it exists. */
  Optional<At> find(String ref) {
    return pointer(ref)
        .map(pointer -> new At(pointer, root.at(pointer)))
        .filter(it -> !it.node().isMissingNode());
  }

  /** Returns the JSON pointer of an internal reference, or empty for any other reference. */
  static Optional<String> pointer(String ref) {
    if (!ref.startsWith("#/")) {
      return Optional.empty();
    }
    var fragment = ref.substring(1).replace("+", "%2B");
    try {
      return Optional.of(URLDecoder.decode(fragment, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException _) {
      return Optional.of(
          ref.substring(1)); // The reference contains a % that is not an escape sequence.
    }
  }

  /** Returns the value at this pointer, or a missing node. */
  At at(String pointer) {
    return new At(pointer, root.at(pointer));
  }

  private At target(String ref) throws Setback {
    if (!ref.startsWith("#/")) {
      throw Document.broken(
          "the reference '" + ref + "' leads out of the document; inline its target");
    }
    return find(ref)
        .orElseThrow(() -> Document.broken("the reference '" + ref + "' has no target"));
  }
}
