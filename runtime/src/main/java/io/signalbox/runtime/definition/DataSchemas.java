package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.EcmaPattern;
import io.signalbox.protocol.definition.Definition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Validates data against the JSON Schemas (2020-12) of a definition: {@code input.schema}, {@code
 * output.schema} and {@code export.schema} of the workflow and its tasks. Schemas are compiled once
 * per definition. Validation is pure: it fetches nothing and is deterministic.
 */
public final class DataSchemas {
  /** The sections that can declare a schema. */
  public static final List<String> PLACES = List.of("input", "output", "export");

  private static final String DIALECT_HOST = "https://json-schema.org/";
  private static final int KEPT = 1024;
  private static final int TOLD = 5;
  private static final Map<String, DataSchemas> BY_DIGEST = new ConcurrentHashMap<>();

  private final Map<String, Schema> schemas;

  private DataSchemas(Map<String, Schema> schemas) {
    this.schemas = Map.copyOf(schemas);
  }

  /**
   * Returns the validator for a definition. It has no cost if the definition declares no schemas.
   */
  public static DataSchemas of(Definition definition) {
    DataSchemas known = BY_DIGEST.get(definition.digest());
    if (known != null) {
      return known;
    }
    Map<String, Schema> compiled = new HashMap<>();
    add(compiled, "", definition.source());
    definition.steps().values().forEach(step -> add(compiled, step.pointer(), step.source()));
    DataSchemas schemas = new DataSchemas(compiled);
    if (BY_DIGEST.size() >= KEPT) {
      BY_DIGEST.clear(); // The schemas that are in use are quick to compile again.
    }
    BY_DIGEST.put(definition.digest(), schemas);
    return schemas;
  }

  private static void add(Map<String, Schema> compiled, String pointer, JsonNode owner) {
    for (String place : PLACES) {
      JsonNode document = owner.path(place).path("schema").path("document");
      if (!document.isMissingNode()) {
        compiled.put(pointer + " " + place, compile(document));
      }
    }
  }

  /**
   * Returns a readable description of the violations, or empty if the value is valid or no schema
   * applies.
   *
   * @param pointer the task's pointer, or empty for the workflow
   * @param place one of {@link #PLACES}
   */
  public Optional<String> fault(String pointer, String place, JsonNode value) {
    if (schemas.isEmpty()) {
      return Optional.empty();
    }
    Schema schema = schemas.get(pointer + " " + place);
    return schema == null
        ? Optional.empty()
        : faults(schema, value)
            .map(
                faults ->
                    "The %s does not match %s/%s/schema: %s"
                        .formatted(
                            place.equals("export") ? "context" : place, pointer, place, faults));
  }

  /** Returns the reason why the document cannot be used as a schema, if there is one. */
  static Optional<String> unusable(JsonNode document) {
    try {
      List<Error> malformed = Meta.SCHEMA.validate(document);
      if (!malformed.isEmpty()) {
        return Optional.of(told(malformed));
      }
      Schema schema = compile(document);
      schema.initializeValidators();
      schema.validate(document); // Validating any value exposes an endless self-reference.
      return Optional.empty();
    } catch (SchemaException | IllegalArgumentException e) {
      return Optional.of(oneLine(String.valueOf(e.getMessage())));
    } catch (StackOverflowError e) {
      return Optional.of("refers to itself in an endless loop");
    }
  }

  private static Optional<String> faults(Schema schema, JsonNode value) {
    try {
      List<Error> errors = schema.validate(value);
      return errors.isEmpty() ? Optional.empty() : Optional.of(told(errors));
    } catch (SchemaException | IllegalArgumentException e) {
      return Optional.of("cannot be checked: " + oneLine(String.valueOf(e.getMessage())));
    } catch (StackOverflowError e) {
      return Optional.of("cannot be checked: the schema refers to itself in an endless loop");
    }
  }

  private static String told(List<Error> errors) {
    String first =
        String.join(
            "; ",
            errors.stream()
                .limit(TOLD)
                .map(e -> where(e.getInstanceLocation().toString()) + ": " + e.getMessage())
                .toList());
    return errors.size() > TOLD ? first + "; and " + (errors.size() - TOLD) + " more" : first;
  }

  private static String where(String pointer) {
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
    return registry().getSchema(document);
  }

  /** Creates a registry that loads only the dialect's meta-schema, which the library bundles. */
  private static SchemaRegistry registry() {
    return SchemaRegistry.withDefaultDialect(
        SpecificationVersion.DRAFT_2020_12,
        builder ->
            builder
                .schemaRegistryConfig(
                    SchemaRegistryConfig.builder()
                        .regularExpressionFactory(it -> EcmaPattern.of(it)::isIn)
                        .build())
                .schemaLoader(
                    loader -> loader.allow(iri -> iri.toString().startsWith(DIALECT_HOST))));
  }

  /**
   * Holds the dialect's meta-schema, which is loaded when the first definition with a schema is
   * read.
   */
  private static final class Meta {
    static final Schema SCHEMA =
        registry().getSchema(SchemaLocation.of(SpecificationVersion.DRAFT_2020_12.getDialectId()));
  }
}
