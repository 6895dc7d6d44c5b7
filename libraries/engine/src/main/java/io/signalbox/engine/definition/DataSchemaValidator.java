package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import io.signalbox.protocol.support.schema.BoundedSchemaValidator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Validates data against the JSON Schemas (2020-12) of a definition: {@code input.schema}, {@code
 * output.schema} and {@code export.schema} of the workflow and its tasks. Schemas are compiled once
 * per definition. Validation is pure: it fetches nothing and is deterministic.
 */
public final class DataSchemaValidator {
  /** The sections that can declare a schema. */
  public static final List<String> SECTIONS = List.of("input", "output", "export");

  private static final String DIALECT_HOST = "https://json-schema.org/";
  private static final int MAX_CACHED_DEFINITIONS = 1024;
  private static final int MAX_REPORTED_ERRORS = 5;
  private static final Map<String, DataSchemaValidator> BY_DIGEST = new ConcurrentHashMap<>();

  private final Map<String, Schema> schemas;

  private DataSchemaValidator(Map<String, Schema> schemas) {
    this.schemas = Map.copyOf(schemas);
  }

  /**
   * Returns the validator for a definition. It has no cost if the definition declares no schemas.
   */
  public static DataSchemaValidator of(WorkflowDefinition definition) {
    DataSchemaValidator cached = BY_DIGEST.get(definition.digest());
    if (cached != null) {
      return cached;
    }
    Map<String, Schema> compiled = new HashMap<>();
    addSchemas(compiled, "", definition.source());
    for (var step : definition.steps().values()) {
      addSchemas(compiled, step.pointer(), step.source());
    }
    DataSchemaValidator schemas = new DataSchemaValidator(compiled);
    if (BY_DIGEST.size() >= MAX_CACHED_DEFINITIONS) {
      BY_DIGEST.clear(); // The schemas that are in use are quick to compile again.
    }
    BY_DIGEST.put(definition.digest(), schemas);
    return schemas;
  }

  private static void addSchemas(Map<String, Schema> compiled, String pointer, JsonNode owner) {
    for (String section : SECTIONS) {
      JsonNode document = owner.path(section).path("schema").path("document");
      if (!document.isMissingNode()) {
        compiled.put(pointer + " " + section, compile(document));
      }
    }
  }

  /**
   * Returns a readable description of the violations, or empty if the value is valid or no schema
   * applies.
   *
   * @param pointer the task's pointer, or empty for the workflow
   * @param section one of {@link #SECTIONS}
   */
  public Optional<String> validate(String pointer, String section, JsonNode value) {
    if (schemas.isEmpty()) {
      return Optional.empty();
    }
    Schema schema = schemas.get(pointer + " " + section);
    if (schema == null) {
      return Optional.empty();
    }
    String subject = section.equals("export") ? "context" : section;
    // Nodes that predate error codes diagnose by the words "the output does not fit".
    return validateAgainst(schema, value)
        .map(
            it ->
                "Validation failed because the %s does not fit %s/%s/schema: %s"
                    .formatted(subject, pointer, section, it));
  }

  /** Returns the reason why the document cannot be used as a schema, if there is one. */
  static Optional<String> findSchemaError(JsonNode document) {
    try {
      List<Error> malformed =
          BoundedSchemaValidator.validate(() -> MetaSchemaHolder.SCHEMA, document);
      if (!malformed.isEmpty()) {
        return Optional.of(describe(malformed));
      }
      Schema schema = compile(document);
      schema.initializeValidators();
      // Validating any value exposes an endless self-reference.
      var _ = BoundedSchemaValidator.validate(() -> schema, document);
      return Optional.empty();
    } catch (SchemaException | IllegalArgumentException e) {
      return Optional.of(oneLine(String.valueOf(e.getMessage())));
    } catch (StackOverflowError e) {
      return Optional.of("refers to itself in an endless loop");
    }
  }

  private static Optional<String> validateAgainst(Schema schema, JsonNode value) {
    try {
      List<Error> errors = BoundedSchemaValidator.validate(() -> schema, value);
      return errors.isEmpty() ? Optional.empty() : Optional.of(describe(errors));
    } catch (SchemaException | IllegalArgumentException e) {
      return Optional.of("cannot be checked: " + oneLine(String.valueOf(e.getMessage())));
    }
  }

  private static String describe(List<Error> errors) {
    String first =
        errors.stream()
            .limit(MAX_REPORTED_ERRORS)
            .map(e -> displayPointer(e.getInstanceLocation().toString()) + ": " + e.getMessage())
            .collect(Collectors.joining("; "));
    if (errors.size() >= BoundedSchemaValidator.MAX_ERRORS) {
      return first + "; and many more";
    }
    return errors.size() > MAX_REPORTED_ERRORS
        ? first + "; and " + (errors.size() - MAX_REPORTED_ERRORS) + " more"
        : first;
  }

  private static String displayPointer(String pointer) {
    return pointer.isEmpty() ? "/" : pointer;
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }

  /**
   * Compiles a document with its own registry, so that its {@code $id} is not visible to other
   * documents.
   */
  static Schema compile(JsonNode document) {
    return newRegistry().getSchema(document);
  }

  /** Creates a registry that loads only the dialect's meta-schema, which the library bundles. */
  private static SchemaRegistry newRegistry() {
    SchemaRegistryConfig.Builder config =
        SchemaRegistryConfig.builder().regularExpressionFactory(it -> EcmaPattern.of(it)::find);
    return SchemaRegistry.withDefaultDialect(
        SpecificationVersion.DRAFT_2020_12,
        builder ->
            builder
                .schemaRegistryConfig(config.build())
                .schemaLoader(it -> it.allow(iri -> iri.toString().startsWith(DIALECT_HOST))));
  }

  /**
   * Holds the dialect's meta-schema, which is loaded when the first definition with a schema is
   * read.
   */
  private static final class MetaSchemaHolder {
    static final Schema SCHEMA =
        newRegistry()
            .getSchema(SchemaLocation.of(SpecificationVersion.DRAFT_2020_12.getDialectId()));
  }
}
