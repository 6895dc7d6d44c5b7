package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Fault;
import io.signalbox.runtime.expression.Expressions;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the validation errors of a definition and provides the checks that many kinds of task
 * share.
 */
final class Findings {
  private static final int MOST = 200;
  private static final int DEEPEST_TEMPLATE = 100;

  final SecretUses secrets = new SecretUses();
  private final Set<Fault> faults = new LinkedHashSet<>();

  /** Whether templates are read with {@code evaluate.mode: loose}. */
  boolean loose;

  /**
   * Whether the definition was validated earlier. An embedded expression that does not compile then
   * stays literal text.
   */
  boolean again;

  List<Fault> all() {
    return List.copyOf(faults);
  }

  boolean isEmpty() {
    return faults.isEmpty();
  }

  boolean full() {
    return faults.size() >= MOST;
  }

  void fault(Place place, String message) {
    fault(place.pointer(), message);
  }

  void fault(String pointer, String message) {
    if (!full()) {
      faults.add(new Fault(pointer, message));
    }
  }

  void notBuilt(Place place, String what) {
    fault(place, what + " not supported yet");
  }

  /** Returns whether there is an error at, above or below the pointer. */
  boolean near(String pointer) {
    return near(pointer, List.of());
  }

  /**
   * Returns whether there is an error at, above or below the pointer, ignoring errors under the
   * excepted pointers.
   */
  boolean near(String pointer, List<String> except) {
    return faults.stream()
        .map(Fault::pointer)
        .filter(known -> except.stream().noneMatch(it -> within(known, it)))
        .anyMatch(known -> within(known, pointer) || within(pointer, known));
  }

  static boolean within(String inner, String outer) {
    return inner.equals(outer) || inner.startsWith(outer + "/");
  }

  /** Returns whether the node is an object, and records an error if it is not. */
  boolean object(Place place, String what) {
    if (!place.node().isObject()) {
      fault(place, what + " must be an object");
      return false;
    }
    return true;
  }

  void only(Place place, String what, Set<String> allowed) {
    place
        .node()
        .fieldNames()
        .forEachRemaining(
            name -> {
              if (!allowed.contains(name)) {
                fault(
                    place.at(name),
                    "%s has no property '%s'; it may have %s"
                        .formatted(
                            what, name, String.join(", ", allowed.stream().sorted().toList())));
              }
            });
  }

  /** Returns the string at the location if one is present. Records an error for any other value. */
  Optional<String> text(Place place) {
    if (!place.present()) {
      return Optional.empty();
    }
    if (!place.node().isTextual() || place.node().textValue().isBlank()) {
      fault(place, "must be a string that is not empty");
      return Optional.empty();
    }
    return Optional.of(place.node().textValue());
  }

  /** Returns a required string. If it is missing, records an error and returns an empty string. */
  String requiredText(Place parent, String name, String what) {
    if (!parent.at(name).present()) {
      fault(parent, what + " needs '" + name + "'");
      return "";
    }
    return text(parent.at(name)).orElse("");
  }

  /** Reads an expression, with or without <code>${ }</code>. */
  Optional<String> expression(Place place, Names names) {
    Optional<String> text = text(place);
    text.ifPresent(it -> secrets.note(place, it, this));
    text.flatMap(it -> Expressions.fault(it, names.known()))
        .ifPresent(why -> fault(place, "the expression is invalid: " + why));
    return text;
  }

  /** Reads a template and checks that every expression in it compiles. */
  Optional<JsonNode> template(Place place, Names names) {
    if (!place.present()) {
      return Optional.empty();
    }
    template(place, names, 0);
    return Optional.of(loosened(place.node(), names));
  }

  /** Rewrites a template to the strict form that the interpreter expects. */
  JsonNode loosened(JsonNode template, Names names) {
    if (!isEmpty()) {
      return template;
    }
    return Loose.texts(template, text -> loosened(text, names));
  }

  private JsonNode loosened(TextNode text, Names names) {
    if (Embedded.isIn(text.textValue())) {
      return TextNode.valueOf(Embedded.whole(text.textValue(), it -> usable(it, names), ""));
    }
    return loose ? Loose.text(text, names) : text;
  }

  static boolean usable(String expression, Names names) {
    return Expressions.fault(expression, names.known()).isEmpty();
  }

  /** Checks that every expression embedded in the string compiles. */
  void embedded(Place place, Names names) {
    for (Embedded.Piece piece : Embedded.pieces(place.text())) {
      if (piece.isExpression()) {
        secrets.note(place, piece.text(), this);
        Expressions.fault(piece.text(), names.known())
            .filter(_ -> !again)
            .ifPresent(
                why ->
                    fault(
                        place,
                        "the embedded expression %s is invalid: %s; to keep it as literal text, write"
                                .formatted(piece.marked(), why)
                            + " ${ \"...\" } around the whole string"));
      }
    }
  }

  private void template(Place place, Names names, int depth) {
    if (depth > DEEPEST_TEMPLATE) {
      fault(place, "is nested deeper than " + DEEPEST_TEMPLATE);
    } else if (place.node().isObject()) {
      place.node().fieldNames().forEachRemaining(n -> template(place.at(n), names, depth + 1));
    } else if (place.node().isArray()) {
      for (int i = 0; i < place.node().size(); i++) {
        template(place.at(i), names, depth + 1);
      }
    } else if (place.node().isTextual() && Embedded.isIn(place.text())) {
      embedded(place, names);
    } else if (place.node().isTextual() && Expressions.isExpression(place.text())) {
      expression(place, names);
    } else if (!loose && place.node().isTextual() && place.text().strip().startsWith("${")) {
      fault(place, "begins with ${ but does not end with }");
    }
  }

  /** Checks for an absolute URI or an expression. */
  void uri(Place place) {
    text(place)
        .filter(it -> !Expressions.isExpression(it) && !it.matches("[A-Za-z][A-Za-z0-9+.-]*://.*"))
        .ifPresent(
            _ ->
                fault(place, "must be a URI such as https://example.com/x, or an expression ${ }"));
  }

  /**
   * Reads a filter ({@code from} or {@code as}). A string is an expression, and an object is a
   * template.
   */
  Optional<JsonNode> filter(Place place, Names names) {
    if (!place.present()) {
      return Optional.empty();
    }
    if (place.node().isTextual()) {
      if (!loose || Expressions.isExpression(place.text())) {
        expression(place, names);
      }
    } else if (place.node().isObject()) {
      template(place, names);
    } else {
      fault(place, "must be an expression or an object");
    }
    return Optional.of(
        switch (place.node()) {
          case TextNode text when loose && isEmpty() -> Loose.filter(text, names);
          case TextNode text -> text;
          case JsonNode template -> loosened(template, names);
        });
  }

  /** Reads a duration: an object, an ISO 8601 string or an expression. */
  Optional<JsonNode> duration(Place place, Names names) {
    if (!place.present()) {
      return Optional.empty();
    }
    if (place.node().isTextual() && Expressions.isExpression(place.text())) {
      expression(place, names);
    } else if (place.node().isObject()) {
      only(place, "a duration", Durations.UNITS);
      if (!near(place.pointer()) && Durations.parse(place.node()).isEmpty()) {
        fault(place, Durations.EXPECTED);
      }
    } else if (Durations.parse(place.node()).isEmpty()) {
      fault(place, Durations.EXPECTED);
    }
    return Optional.of(place.node());
  }
}
