package io.signalbox.agents.tool.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import io.signalbox.protocol.support.schema.BoundedSchemaValidator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Validates JSON against JSON Schema 2020-12 and reports up to 100 errors at once. */
public final class ToolSchemaValidator {
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDefaultDialect(
          SpecificationVersion.DRAFT_2020_12,
          builder ->
              builder.schemaRegistryConfig(
                  SchemaRegistryConfig.builder()
                      .regularExpressionFactory(it -> EcmaPattern.of(it)::find)
                      .build()));

  private static final int MAX_ERRORS = 100;
  private static final int MAX_CACHED_SCHEMAS = 1000;
  private static final Map<JsonNode, Schema> COMPILED = new ConcurrentHashMap<>();

  private ToolSchemaValidator() {}

  /**
   * Returns the validation errors, or an empty list if the value is valid. An invalid schema is
   * reported as an error.
   */
  public static List<ValidationError> validate(JsonNode schema, JsonNode value) {
    try {
      return BoundedSchemaValidator.validate(() -> compile(schema), value).stream()
          .limit(MAX_ERRORS)
          .map(e -> new ValidationError(e.getInstanceLocation().toString(), e.getMessage()))
          .toList();
    } catch (SchemaException | IllegalArgumentException e) {
      return List.of(
          new ValidationError("", "the declared schema is not usable: " + e.getMessage()));
    }
  }

  /** Caches compiled schemas, because a tool's schema is the same for every call. */
  private static Schema compile(JsonNode schema) {
    Schema cached = COMPILED.get(schema);
    if (cached != null) {
      return cached;
    }
    if (COMPILED.size() >= MAX_CACHED_SCHEMAS) {
      COMPILED.clear();
    }
    Schema compiled = REGISTRY.getSchema(schema);
    COMPILED.put(schema.deepCopy(), compiled);
    return compiled;
  }

  /** Formats the errors as one line, each as a location followed by a message. */
  public static String describe(List<ValidationError> errors) {
    return errors.stream()
        .map(f -> (f.pointer().isEmpty() ? "/" : f.pointer()) + ": " + f.message())
        .collect(Collectors.joining("; "));
  }
}
