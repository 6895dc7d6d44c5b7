package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects the validation errors of a definition and provides the checks that many kinds of task
 * share.
 */
final class DefinitionValidator {
  private static final int MAX_ERRORS = 200;
  private static final int MAX_TEMPLATE_DEPTH = 100;

  final SecretUsageTracker secrets = new SecretUsageTracker();
  private final Set<ValidationError> errors = new LinkedHashSet<>();

  /** Whether templates are read with {@code evaluate.mode: loose}. */
  boolean loose;

  /**
   * Whether the definition was validated earlier. An embedded expression that does not compile then
   * stays literal text.
   */
  boolean alreadyValidated;

  /** The bytes to which functions and other reusable components may still expand. */
  long remainingExpansion = Long.MAX_VALUE;

  /** Counts one use of a component, and returns false with an error if it is one too many. */
  boolean admitExpansion(DefinitionNode component) {
    if (alreadyValidated) {
      return true;
    }
    if (remainingExpansion >= 0) {
      remainingExpansion -= JsonSizeEstimator.estimate(component.node(), remainingExpansion);
    }
    if (remainingExpansion < 0) {
      addError(
          "/use",
          "the definition is too large once its functions and other components are expanded; make them smaller or use them less often");
    }
    return remainingExpansion >= 0;
  }

  List<ValidationError> errors() {
    return List.copyOf(errors);
  }

  boolean isValid() {
    return errors.isEmpty();
  }

  boolean isFull() {
    return errors.size() >= MAX_ERRORS;
  }

  void addError(DefinitionNode location, String message) {
    addError(location.pointer(), message);
  }

  void addError(String pointer, String message) {
    if (!isFull()) {
      errors.add(new ValidationError(pointer, message));
    }
  }

  void addUnsupported(DefinitionNode location, String subject) {
    addError(location, subject + " not supported yet");
  }

  /** Adds an error, and returns the empty result of a part that cannot be read. */
  <T> Optional<T> reject(DefinitionNode location, String message) {
    addError(location, message);
    return Optional.empty();
  }

  void checkBoolean(DefinitionNode location) {
    if (location.isPresent() && !location.node().isBoolean()) {
      addError(location, "must be true or false");
    }
  }

  /** Adds the error if the value is present and is none of the choices. */
  void checkChoice(DefinitionNode location, Set<String> choices, String message) {
    if (location.isPresent() && !choices.contains(location.text())) {
      addError(location, message);
    }
  }

  Optional<Integer> optionalInteger(DefinitionNode location, int min) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    if (!location.node().isInt() || location.node().intValue() < min) {
      return reject(location, "must be a whole number, " + min + " or more");
    }
    return Optional.of(location.node().intValue());
  }

  /** Returns whether there is an error at, above or below the pointer. */
  boolean hasErrorNear(String pointer) {
    return hasErrorNear(pointer, List.of());
  }

  /**
   * Returns whether there is an error at, above or below the pointer, ignoring errors under the
   * excepted pointers.
   */
  boolean hasErrorNear(String pointer, List<String> except) {
    return errors.stream()
        .map(ValidationError::pointer)
        .filter(errorPointer -> except.stream().noneMatch(it -> isWithin(errorPointer, it)))
        .anyMatch(
            errorPointer -> isWithin(errorPointer, pointer) || isWithin(pointer, errorPointer));
  }

  static boolean isWithin(String inner, String outer) {
    return inner.equals(outer) || inner.startsWith(outer + "/");
  }

  /** Returns whether the node is an object, and records an error if it is not. */
  boolean requireObject(DefinitionNode location, String subject) {
    if (!location.node().isObject()) {
      addError(location, subject + " must be an object");
      return false;
    }
    return true;
  }

  /** Returns whether the node is an object, and checks the names of its properties. */
  boolean requireObject(DefinitionNode location, String subject, Set<String> allowed) {
    boolean isObject = requireObject(location, subject);
    allowOnly(location, subject, allowed);
    return isObject;
  }

  /** Returns whether the call has an object under {@code with}, and checks its property names. */
  boolean requireWith(DefinitionNode task, String subject, Set<String> allowed) {
    DefinitionNode with = task.at("with");
    if (!with.isPresent()) {
      addError(task, subject + " needs 'with'");
      return false;
    }
    allowOnly(with, subject, allowed);
    return requireObject(with, "'with'");
  }

  void allowOnly(DefinitionNode location, String subject, Set<String> allowed) {
    for (String name : location.fieldNames()) {
      if (!allowed.contains(name)) {
        String known = String.join(", ", allowed.stream().sorted().toList());
        String message = "%s has no property '%s'; it may have %s".formatted(subject, name, known);
        addError(location.at(name), message);
      }
    }
  }

  /** Returns the string at the location if one is present. Records an error for any other value. */
  Optional<String> optionalText(DefinitionNode location) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    if (!location.node().isTextual() || location.node().textValue().isBlank()) {
      return reject(location, "must be a string that is not empty");
    }
    return Optional.of(location.node().textValue());
  }

  /** Returns a required string. If it is missing, records an error and returns an empty string. */
  String requiredText(DefinitionNode parent, String name, String subject) {
    if (!parent.at(name).isPresent()) {
      addError(parent, subject + " needs '" + name + "'");
      return "";
    }
    return optionalText(parent.at(name)).orElse("");
  }

  /** Reads an expression, with or without <code>${ }</code>. */
  Optional<String> readExpression(DefinitionNode location, VariableScope variables) {
    Optional<String> text = optionalText(location);
    text.ifPresent(it -> secrets.scanExpression(location, it, this));
    text.flatMap(it -> Expressions.validate(it, variables.names()))
        .ifPresent(reason -> addError(location, "the expression is invalid: " + reason));
    return text;
  }

  /** Reads a template and checks that every expression in it compiles. */
  Optional<JsonNode> readTemplate(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    readTemplate(location, variables, 0);
    return Optional.of(toStrictTemplate(location.node(), variables));
  }

  /** Rewrites a template to the strict form that the interpreter expects. */
  JsonNode toStrictTemplate(JsonNode template, VariableScope variables) {
    if (!isValid()) {
      return template;
    }
    return Json.mapTexts(template, text -> toStrictTemplate(text, variables));
  }

  private JsonNode toStrictTemplate(TextNode text, VariableScope variables) {
    if (StringInterpolation.isInterpolated(text.textValue())) {
      return TextNode.valueOf(
          StringInterpolation.toExpression(text.textValue(), it -> compiles(it, variables), ""));
    }
    return loose ? LooseTemplates.rewriteText(text, variables) : text;
  }

  static boolean compiles(String expression, VariableScope variables) {
    return Expressions.validate(expression, variables.names()).isEmpty();
  }

  /** Checks that every expression embedded in the string compiles. */
  void checkEmbedded(DefinitionNode location, VariableScope variables) {
    for (StringInterpolation.Segment segment : StringInterpolation.split(location.text())) {
      if (segment.isExpression()) {
        secrets.scanExpression(location, segment.text(), this);
        Expressions.validate(segment.text(), variables.names())
            .filter(_ -> !alreadyValidated)
            .ifPresent(
                reason ->
                    addError(
                        location,
                        "the embedded expression %s is invalid: %s; to keep it as literal text, write ${ \"...\" } around the whole string"
                            .formatted(segment.toSource(), reason)));
      }
    }
  }

  private void readTemplate(DefinitionNode location, VariableScope variables, int depth) {
    if (depth > MAX_TEMPLATE_DEPTH) {
      addError(location, "is nested deeper than " + MAX_TEMPLATE_DEPTH);
    } else if (location.node().isObject()) {
      location.fieldNames().forEach(it -> readTemplate(location.at(it), variables, depth + 1));
    } else if (location.node().isArray()) {
      for (int i = 0; i < location.node().size(); i++) {
        readTemplate(location.at(i), variables, depth + 1);
      }
    } else if (location.node().isTextual() && StringInterpolation.isInterpolated(location.text())) {
      checkEmbedded(location, variables);
    } else if (location.isExpression()) {
      readExpression(location, variables);
    } else if (!loose && location.node().isTextual() && location.text().strip().startsWith("${")) {
      addError(location, "begins with ${ but does not end with }");
    }
  }

  /** Checks for an absolute URI or an expression. */
  void checkUri(DefinitionNode location) {
    Optional<String> literal = optionalText(location).filter(it -> !Expressions.isExpression(it));
    if (literal.isPresent() && !literal.get().matches("[A-Za-z][A-Za-z0-9+.-]*://.*")) {
      addError(location, "must be a URI such as https://example.com/x, or an expression ${ }");
    }
  }

  /**
   * Reads a filter ({@code from} or {@code as}). A string is an expression, and an object is a
   * template.
   */
  Optional<JsonNode> readFilter(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    if (location.node().isTextual()) {
      if (!loose || Expressions.isExpression(location.text())) {
        readExpression(location, variables);
      }
    } else if (location.node().isObject()) {
      readTemplate(location, variables);
    } else {
      addError(location, "must be an expression or an object");
    }
    return Optional.of(
        switch (location.node()) {
          case TextNode text when loose && isValid() ->
              LooseTemplates.rewriteFilter(text, variables);
          case TextNode text -> text;
          case JsonNode template -> toStrictTemplate(template, variables);
        });
  }

  /** Reads a duration: an object, an ISO 8601 string or an expression. */
  Optional<JsonNode> readDuration(DefinitionNode location, VariableScope variables) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    if (location.isExpression()) {
      readExpression(location, variables);
    } else if (location.node().isObject()) {
      allowOnly(location, "a duration", DslDurations.UNITS);
      if (!hasErrorNear(location.pointer()) && DslDurations.parse(location.node()).isEmpty()) {
        addError(location, DslDurations.EXPECTED);
      }
    } else if (DslDurations.parse(location.node()).isEmpty()) {
      addError(location, DslDurations.EXPECTED);
    }
    return Optional.of(location.node());
  }
}
