package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.Set;

/**
 * Reads {@code input}, {@code output} and {@code export}, each of which has a filter and a schema.
 */
record DataFlowReader(DefinitionValidator validator) {
  private static final String DIALECT = "https://json-schema.org/draft/2020-12/schema";

  /**
   * Returns the filter. The schema is only checked here; {@link DataSchemaValidator} later reads it
   * from the source.
   */
  Optional<JsonNode> read(
      DefinitionNode owner, String property, String filter, VariableScope variables) {
    DefinitionNode location = owner.at(property);
    if (!location.isPresent()
        || !validator.requireObject(location, "'" + property + "'", Set.of(filter, "schema"))) {
      return Optional.empty();
    }
    if (location.at("schema").isPresent()) {
      checkSchema(location.at("schema"));
    }
    return validator.readFilter(location.at(filter), variables);
  }

  private void checkSchema(DefinitionNode schema) {
    if (!validator.requireObject(schema, "'schema'", Set.of("format", "document", "resource"))) {
      return;
    }
    String onlyJson = "must be json (JSON Schema 2020-12); no other format is supported";
    validator.checkChoice(schema.at("format"), Set.of("json", "json:2020-12"), onlyJson);
    DefinitionNode document = schema.at("document");
    if (schema.at("resource").isPresent()) {
      validator.addError(
          schema.at("resource"),
          document.isPresent()
              ? "a schema has 'document' or 'resource', not both"
              : "this resource is at none of the configured locations"
                  + " (signalbox.runtime.definitions.schemas); inline the schema under 'document'"
                  + " or ask the operator to add its location");
    } else if (!document.isPresent()) {
      validator.addError(schema, "a schema needs 'document'");
    } else {
      checkDocument(document);
    }
  }

  private void checkDocument(DefinitionNode document) {
    if (!document.node().isObject() && !document.node().isBoolean()) {
      validator.addError(document, "must be a JSON Schema: an object, or true or false");
      return;
    }
    String dialect = document.node().path("$schema").asText(DIALECT);
    if (!dialect.replaceFirst("#$", "").equals(DIALECT)) {
      validator.addError(
          document.at("$schema"), "must be " + DIALECT + "; other dialects are not supported");
      return;
    }
    DataSchemaValidator.findSchemaError(document.node())
        .ifPresent(
            reason -> validator.addError(document, "is not a usable JSON Schema: " + reason));
  }
}
