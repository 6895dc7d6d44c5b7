package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the OpenAPI document is valid and has no breaking changes. */
final class ApiCompatibilityTest {
  private static final YAMLMapper YAML = new YAMLMapper();
  private static final String SMALL =
      """
      paths:
        /things:
          parameters: [{name: tenant, in: query, schema: {enum: [a, b]}}]
          get: {responses: {'200': {content: {application/json: {schema: {$ref: '#/components/schemas/Thing'}}}}}}
          post:
            parameters: [{name: limit, in: query, schema: {type: integer}}]
            requestBody: {content: {application/json: {schema: {properties: {size: {enum: [s, m]}}}}}}
            responses: {'201': {description: made}}
      components:
        schemas:
          Thing: {type: object, required: [id], properties: {id: {type: string}, parts: {type: array, items: {$ref: '#/components/schemas/Thing'}}}}
      """;

  @Test
  void theDocumentIsValidOpenApi() throws IOException {
    Schema official =
        SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
            .getSchema(resource("openapi-3.1-schema.json"));
    assertThat(official.validate(current())).isEmpty();
    assertThat(official.validate(resource("openapi-released.yaml")))
        .as("descriptions that a comma cut in two")
        .isNotEmpty();
  }

  @Test
  void noCommaCutsADescriptionInTwo() throws IOException {
    assertThat(withoutValue(current())).isEmpty();
    assertThat(withoutValue(YAML.readTree("{description: By name, without it}")))
        .containsExactly("without it");
  }

  private static List<String> withoutValue(JsonNode node) {
    List<String> found = new ArrayList<>();
    node.properties().stream()
        .filter(field -> field.getValue().isNull())
        .map(Map.Entry::getKey)
        .forEach(found::add);
    node.forEach(child -> found.addAll(withoutValue(child)));
    return found;
  }

  @Test
  void theReleasedApiHasNoBreakingChange() throws IOException {
    assertThat(ApiChanges.breaking(resource("openapi-released.yaml"), current())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /things:                       | /others:                        | get /things is gone
          get: {                         | head: {                         | get /things is gone
          name: limit                    | name: most                      | post /things parameter limit is gone
          in: query, schema: {type       | in: query, required: true, schema: {type | post /things needs the parameter limit
          enum: [a, b]                   | enum: [a]                       | get /things parameter tenant takes fewer values
          {type: integer}                | {type: boolean}                 | post /things parameter limit is of another type
          requestBody: {                 | requestBody: {required: true,   | post /things needs a body
          schema: {properties: {size     | schema: {required: [size], properties: {size | post /things body.size is needed
          enum: [s, m]                   | enum: [s]                       | post /things body.size takes fewer values
          '201'                          | '202'                           | post /things 201 is gone
          {application/json: {schema: {$ | {text/plain: {schema: {$        | get /things 200 as application/json is gone
          properties: {id                | properties: {name               | get /things 200.id is gone
          required: [id]                 | required: []                    | get /things 200.id may be missing
          """)
  void breakingChangesAreDetected(String was, String is, String told) throws IOException {
    String changed = SMALL.replace(was, is);
    assertThat(changed).isNotEqualTo(SMALL);
    assertThat(ApiChanges.breaking(YAML.readTree(SMALL), YAML.readTree(changed))).contains(told);
  }

  @Test
  void additionsAreNotBreakingChanges() throws IOException {
    String more =
        SMALL
            .replace("enum: [a, b]", "enum: [a, b, c]")
            .replace("properties: {id", "properties: {name: {type: string}, id")
            .replace("  /things:", "  /others: {get: {responses: {}}}\n  /things:");
    assertThat(ApiChanges.breaking(YAML.readTree(SMALL), YAML.readTree(more))).isEmpty();
  }

  private static JsonNode current() throws IOException {
    return YAML.readTree(
        Files.readString(
            CompiledClasses.repository()
                .resolve("http-api/src/main/resources/io/signalbox/http/openapi.yaml")));
  }

  private static JsonNode resource(String name) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(ApiCompatibilityTest.class.getResourceAsStream(name))) {
      return YAML.readTree(in);
    }
  }
}
