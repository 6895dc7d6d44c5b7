package io.signalbox.protocol.support.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks a JSON Schema against the dialect that it declares, which is 2020-12 by default. It loads
 * only the meta-schemas that the library bundles.
 */
public final class SchemaLinter {
  private static final SchemaRegistry META_SCHEMAS = newRegistry();

  private SchemaLinter() {}

  /** Returns the first error of the schema, if it has one. */
  public static Optional<String> findError(JsonNode document) {
    try {
      Schema schema = newRegistry().getSchema(document);
      SchemaLocation dialect = SchemaLocation.of(schema.getSchemaContext().getDialect().getId());
      Optional<String> malformed =
          BoundedSchemaValidator.validate(() -> META_SCHEMAS.getSchema(dialect), document).stream()
              .findFirst()
              .map(it -> it.getInstanceLocation() + " " + it.getMessage());
      if (malformed.isEmpty()) {
        // This resolves the references.
        schema.initializeValidators();
      }
      return malformed;
    } catch (RuntimeException e) {
      // The library throws many exception types for an invalid schema or an external reference.
      return Optional.of(String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " "));
    } catch (StackOverflowError _) {
      return Optional.of("it refers to itself in an endless loop");
    }
  }

  private static SchemaRegistry newRegistry() {
    Predicate<AbsoluteIri> isMetaSchema =
        it -> it.toString().matches("https?://json-schema\\.org/.*");
    return SchemaRegistry.withDefaultDialect(
        SpecificationVersion.DRAFT_2020_12,
        registry ->
            registry
                .schemaRegistryConfig(
                    SchemaRegistryConfig.builder()
                        .regularExpressionFactory(it -> EcmaPattern.of(it)::find)
                        .build())
                .schemaLoader(loader -> loader.fetchRemoteResources(false).allow(isMetaSchema)));
  }
}
