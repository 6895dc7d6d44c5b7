package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.support.schema.BoundedSchemaValidator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Validates arguments against a JSON Schema (2020-12) and caches the compiled schemas. Validation
 * is pure: it fetches nothing and is deterministic. A value that cannot be checked is invalid.
 */
public final class ArgumentSchemaValidator {
  private static final int MAX_CACHED_SCHEMAS = 1024;
  private static final int MAX_ERRORS = 20;
  private static final Map<JsonNode, Schema> SCHEMA_CACHE = new ConcurrentHashMap<>();

  /** An error below such a keyword may depend on any other part of the value. */
  private static final Pattern CONDITIONAL =
      Pattern.compile("/(anyOf|oneOf|not|then|else|contains|unevaluated\\w+)(/|$)");

  /** These keywords judge an object or a list whatever its values are. */
  private static final Set<String> STRUCTURAL =
      Set.of("type", "required", "additionalProperties", "minItems", "maxItems");

  private ArgumentSchemaValidator() {}

  /**
   * Returns the validation errors of the value.
   *
   * @param pointer the value's JSON pointer, which prefixes the pointer of each error
   */
  public static List<ValidationError> validate(JsonNode schema, JsonNode value, String pointer) {
    try {
      return BoundedSchemaValidator.validate(() -> compileCached(schema), value).stream()
          .limit(MAX_ERRORS)
          .map(it -> new ValidationError(pointer + it.getInstanceLocation(), it.getMessage()))
          .toList();
    } catch (SchemaException | IllegalArgumentException e) {
      return List.of(new ValidationError(pointer, "cannot be checked: " + e.getMessage()));
    }
  }

  /**
   * Returns the errors that remain whatever replaces the value's placeholders. A schema that cannot
   * be used reports none.
   *
   * @param isPlaceholder selects the strings that stand for a value which is not known yet
   */
  public static List<ValidationError> findCertainErrors(
      JsonNode schema, JsonNode value, String pointer, Predicate<String> isPlaceholder) {
    try {
      List<Error> errors = BoundedSchemaValidator.validate(() -> compileCached(schema), value);
      boolean isKnown = errors.isEmpty() || !hasPlaceholder(value, isPlaceholder);
      return errors.stream()
          .filter(it -> isKnown || isCertain(it, value, isPlaceholder))
          .limit(MAX_ERRORS)
          .map(it -> new ValidationError(pointer + it.getInstanceLocation(), it.getMessage()))
          .toList();
    } catch (SchemaException | IllegalArgumentException _) {
      return List.of();
    }
  }

  private static boolean isCertain(Error error, JsonNode value, Predicate<String> isPlaceholder) {
    JsonNode judged = value.at(error.getInstanceLocation().toString());
    return !CONDITIONAL.matcher(error.getEvaluationPath().toString()).find()
        && (!hasPlaceholder(judged, isPlaceholder)
            || (judged.isContainerNode() && STRUCTURAL.contains(error.getKeyword())));
  }

  private static boolean hasPlaceholder(JsonNode value, Predicate<String> isPlaceholder) {
    return value.isTextual()
        ? isPlaceholder.test(value.textValue())
        : value.valueStream().anyMatch(it -> hasPlaceholder(it, isPlaceholder));
  }

  /** Returns whether the arguments are exactly the named ones and each matches its schema. */
  public static boolean matchesExactly(Map<String, JsonNode> schemas, JsonNode arguments) {
    return validate(strictObjectSchema(schemas), arguments, "").isEmpty();
  }

  private static JsonNode strictObjectSchema(Map<String, JsonNode> schemas) {
    var objectSchema = Json.object().put("type", "object").put("additionalProperties", false);
    var properties = objectSchema.putObject("properties");
    var required = objectSchema.putArray("required");
    for (String name : schemas.keySet().stream().sorted().toList()) {
      properties.set(name, schemas.get(name));
      required.add(name);
    }
    return objectSchema;
  }

  private static Schema compileCached(JsonNode schema) {
    if (SCHEMA_CACHE.size() >= MAX_CACHED_SCHEMAS) {
      SCHEMA_CACHE.clear(); // The schemas that are in use are quick to compile again.
    }
    return SCHEMA_CACHE.computeIfAbsent(schema, DataSchemaValidator::compile);
  }
}
