package io.signalbox.protocol.support.json;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads a JSON object field by field and then reports all validation errors at once: missing
 * fields, wrong types and unknown fields.
 */
public final class JsonFieldReader {
  private static final int MAX_ERRORS = 200;

  private final JsonNode node;
  private final String basePointer;
  private final List<ValidationError> errors;
  private final List<JsonFieldReader> nested = new ArrayList<>();
  private final Set<String> knownFields = new HashSet<>();
  private final List<JsonFieldReader> lenient = new ArrayList<>();

  /** The fields whose values were read as a whole, and so may hold anything. */
  private final Set<String> freeForm = new LinkedHashSet<>();

  private final Set<String> sent = new HashSet<>();

  /** The fields that have readers of their own, or that are ignored. */
  private final Set<String> structured = new HashSet<>();

  private JsonFieldReader(JsonNode node, String basePointer, List<ValidationError> errors) {
    this.node = node;
    this.basePointer = basePointer;
    this.errors = errors;
  }

  public static JsonFieldReader of(JsonNode body) {
    if (!body.isObject()) {
      throw RefusalException.invalid("The body must be a JSON object.");
    }
    return new JsonFieldReader(body, "", new ArrayList<>());
  }

  /** Returns what the reader makes of a body, or throws like {@link #validate}. */
  public static <T> T bind(JsonNode body, Function<JsonFieldReader, T> reader) {
    JsonFieldReader fields = of(body);
    T value = reader.apply(fields);
    fields.validate();
    return value;
  }

  /** Throws a {@link RefusalException} with all errors found so far, including unknown fields. */
  public void validate() {
    reportUnknownFields();
    throwErrors();
  }

  private void throwErrors() {
    if (!errors.isEmpty()) {
      String first = errors.getFirst().pointer() + " " + errors.getFirst().message();
      int others = errors.size() - 1;
      String count = (errors.size() == MAX_ERRORS ? "at least " : "") + others;
      throw new RefusalException(
          new Refusal.Invalid(others == 0 ? first : first + " (and " + count + " more)", errors));
    }
  }

  private void reportUnknownFields() {
    for (String name : (Iterable<String>) node::fieldNames) {
      if (!knownFields.contains(name)) {
        addError(name, "is not a known field");
      }
    }
    nested.forEach(JsonFieldReader::reportUnknownFields);
  }

  /**
   * Returns the unknown fields of lenient objects, and the safeguards inside values that take any
   * fields.
   */
  public List<Slip> findSlips() {
    List<Slip> slips = new ArrayList<>();
    freeForm.stream()
        .filter(it -> !structured.contains(it))
        .forEach(
            it -> slips.addAll(Slip.findMisplaced(pointer(it), node.path(it), sent.contains(it))));
    for (JsonFieldReader object : lenient) {
      object
          .node
          .propertyStream()
          .map(Map.Entry::getKey)
          .filter(it -> !object.knownFields.contains(it))
          .forEach(
              it ->
                  slips.add(
                      new Slip(
                          object.pointer(it),
                          "is not a known field and has no effect; check the spelling and the indentation of "
                              + it,
                          true)));
    }
    Stream.concat(nested.stream(), lenient.stream()).forEach(it -> slips.addAll(it.findSlips()));
    return slips;
  }

  /** Accepts fields with any value that is sent to a service. */
  public void templates(String... names) {
    Stream.of(names).forEach(this::any);
    sent.addAll(List.of(names));
  }

  public void addError(String name, String message) {
    record(pointer(name), message);
  }

  /** Adds an error at a JSON pointer relative to this object. */
  public void addErrorAt(String pointer, String message) {
    record(basePointer + pointer, message);
  }

  private void record(String pointer, String message) {
    if (errors.size() < MAX_ERRORS) {
      errors.add(new ValidationError(pointer, message));
    }
  }

  private String pointer(String name) {
    return basePointer + "/" + name.replace("~", "~0").replace("/", "~1");
  }

  /** Accepts these fields and ignores their values. */
  public void ignore(String... names) {
    knownFields.addAll(List.of(names));
    structured.addAll(List.of(names));
  }

  /**
   * Accepts an empty list or map in fields that apply only to another variant of this object.
   * Generated clients send those without being asked.
   */
  public void ignoreIfEmpty(String... names) {
    for (String name : names) {
      if (node.path(name).isContainerNode() && node.path(name).isEmpty()) {
        knownFields.add(name);
      }
    }
  }

  /** Returns a value of any type. An explicit null counts as a value. */
  public Optional<JsonNode> any(String name) {
    knownFields.add(name);
    freeForm.add(name);
    return Optional.ofNullable(node.get(name));
  }

  private Optional<JsonNode> nonNull(String name) {
    return any(name).filter(value -> !value.isNull());
  }

  public Optional<JsonNode> object(String name) {
    return nonNull(name).filter(value -> expect(value.isObject(), name, "must be an object"));
  }

  /**
   * Returns a reader for a required nested object. If the object is missing, an error is recorded
   * and the reader is empty.
   */
  public JsonFieldReader nestedObject(String name) {
    JsonFieldReader fields = openObject(name);
    nested.add(fields);
    return fields;
  }

  /** Returns a reader for a nested object, if there is one. */
  public Optional<JsonFieldReader> optionalObject(String name) {
    return object(name).map(_ -> nestedObject(name));
  }

  /**
   * Like {@link #nestedObject}, for an object whose unknown fields a release has accepted. They are
   * slips.
   */
  public JsonFieldReader lenientObject(String name) {
    lenient.add(openObject(name));
    return lenient.getLast();
  }

  /** Like {@link #nestedObject}, but allows unknown fields in the nested object. */
  public JsonFieldReader openObject(String name) {
    structured.add(name);
    Optional<JsonNode> found = object(name);
    if (found.isEmpty() && nonNull(name).isEmpty()) {
      addError(name, "is required");
    }
    return new JsonFieldReader(found.orElseGet(Json::object), pointer(name), errors);
  }

  /** Returns a reader for each object in an array, or none if the array is missing. */
  public List<JsonFieldReader> objects(String name) {
    Optional<JsonNode> list =
        nonNull(name).filter(value -> expect(value.isArray(), name, "must be an array of objects"));
    List<JsonFieldReader> readers = new ArrayList<>();
    structured.add(name);
    for (JsonNode item : list.orElseGet(Json::object)) {
      String itemPointer = pointer(name) + "/" + readers.size();
      if (!item.isObject()) {
        record(itemPointer, "must be an object");
      }
      JsonFieldReader fields = new JsonFieldReader(item, itemPointer, errors);
      nested.add(fields);
      readers.add(fields);
    }
    return readers;
  }

  public Optional<String> text(String name) {
    return nonNull(name)
        .filter(value -> expect(value.isTextual(), name, "must be a string"))
        .map(JsonNode::textValue);
  }

  /** Returns a string that is required and must not be blank. */
  public String requiredText(String name) {
    boolean missing = nonNull(name).isEmpty();
    Optional<String> found =
        text(name).filter(value -> expect(!value.isBlank(), name, "must not be empty"));
    if (missing) {
      addError(name, "is required");
    }
    return found.orElse("");
  }

  /** Returns an optional string that must match the pattern. */
  public Optional<String> matching(String name, Pattern pattern, String message) {
    return text(name).filter(value -> expect(pattern.matcher(value).matches(), name, message));
  }

  /** Returns one of the given options. The first one is the default. */
  public String choice(String name, List<String> options) {
    return text(name)
        .filter(value -> expect(options.contains(value), name, "must be one of " + options))
        .orElse(options.getFirst());
  }

  /** Returns one of the given options, which is required. */
  public String requiredChoice(String name, List<String> options) {
    if (nonNull(name).isEmpty()) {
      addError(name, "is required, and must be one of " + options);
    } else {
      requiredText(name);
    }
    return choice(name, options);
  }

  /** Returns a required choice that the other fields depend on. An invalid one throws at once. */
  public String discriminator(String name, List<String> options) {
    int known = errors.size();
    String chosen = requiredChoice(name, options);
    if (errors.size() > known) {
      throwErrors();
    }
    return chosen;
  }

  public List<String> texts(String name) {
    Optional<JsonNode> list =
        nonNull(name).filter(value -> expect(value.isArray(), name, "must be an array of strings"));
    List<String> texts = new ArrayList<>();
    if (list.isPresent()) {
      for (JsonNode value : list.get()) {
        if (expect(value.isTextual(), name, "must hold strings only")) {
          texts.add(value.textValue());
        }
      }
    }
    return texts;
  }

  /** Returns an object whose values are strings. */
  public Map<String, String> textMap(String name) {
    Map<String, String> map = new LinkedHashMap<>();
    for (var e : object(name).map(JsonNode::properties).orElse(Set.of())) {
      if (expect(e.getValue().isTextual(), name, "must hold strings only")) {
        map.put(e.getKey(), e.getValue().textValue());
      }
    }
    return map;
  }

  /** Returns a reader for each object in an array. Other elements are reported and skipped. */
  public List<JsonFieldReader> list(String name) {
    List<JsonFieldReader> list = new ArrayList<>();
    structured.add(name);
    nonNull(name)
        .filter(value -> expect(value.isArray(), name, "must be an array of objects"))
        .ifPresent(
            values -> {
              for (int i = 0; i < values.size(); i++) {
                JsonNode value = values.get(i);
                if (expect(value.isObject(), name, "must hold objects only")) {
                  list.add(new JsonFieldReader(value, pointer(name) + "/" + i, errors));
                }
              }
            });
    nested.addAll(list);
    return list;
  }

  public boolean flag(String name, boolean defaultValue) {
    return nonNull(name)
        .filter(value -> expect(value.isBoolean(), name, "must be true or false"))
        .map(JsonNode::booleanValue)
        .orElse(defaultValue);
  }

  public int integer(String name, int defaultValue, int min, int max) {
    String requirement = "must be a whole number from " + min + " to " + max;
    return nonNull(name)
        .filter(it -> expect(it.canConvertToInt() && it.isIntegralNumber(), name, requirement))
        .map(JsonNode::intValue)
        .filter(it -> expect(it >= min && it <= max, name, requirement))
        .orElse(defaultValue);
  }

  /** Returns a whole number if the field is present. An explicit null counts as the minimum. */
  public Optional<Integer> optionalInteger(String name, int min, int max) {
    return any(name).map(_ -> integer(name, min, min, max));
  }

  public Optional<BigDecimal> number(String name, double min, double max) {
    String requirement = "must be a number from " + (long) min + " to " + (long) max;
    return nonNull(name)
        .filter(it -> expect(it.isNumber(), name, requirement))
        .map(JsonNode::doubleValue)
        .filter(it -> expect(it >= min && it <= max, name, requirement))
        .map(it -> ExactDecimalNodes.withoutExponent(BigDecimal.valueOf(it)));
  }

  public Optional<Instant> time(String name) {
    return parseText(name, Instant::parse, "must be an RFC 3339 time such as 2026-01-31T12:00:00Z");
  }

  public Optional<Duration> duration(String name) {
    return parseText(name, Duration::parse, "must be an ISO 8601 duration such as PT30S");
  }

  private <T> Optional<T> parseText(String name, Function<String, T> parser, String message) {
    try {
      return text(name).map(parser);
    } catch (DateTimeException _) {
      addError(name, message);
      return Optional.empty();
    }
  }

  private boolean expect(boolean condition, String name, String message) {
    if (!condition) {
      addError(name, message);
    }
    return condition;
  }
}
