package io.signalbox.protocol.support.schema;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BoundedSchemaValidatorTest {
  @ParameterizedTest
  @ValueSource(strings = {"allOf", "anyOf"})
  void referencesThatDoubleAtEveryLevelAreRefused(String keyword) {
    ObjectNode schema = Json.object().put("$ref", "#/$defs/d0");
    ObjectNode definitions = schema.putObject("$defs");
    for (int i = 0; i < 40; i++) {
      ObjectNode next = Json.object().put("$ref", "#/$defs/d" + (i + 1));
      definitions.putObject("d" + i).putArray(keyword).add(next).add(next);
    }
    definitions.putObject("d40").put("type", "string");

    var refusal =
        assertThrows(IllegalArgumentException.class, () -> validate(schema, Json.object()));
    assertTrue(refusal.toString().contains("steps"), refusal::toString);
  }

  @Test
  void anEndlessReferenceIsRefused() {
    assertThrows(
        IllegalArgumentException.class,
        () -> validate(Json.object().put("$ref", "#"), Json.object()));
  }

  @Test
  void aLargeValueGetsMoreStepsAndALimitedListOfErrors() throws IOException {
    ArrayNode numbers = Json.MAPPER.createArrayNode();
    for (int i = 0; i < 400_000; i++) {
      numbers.add(1);
    }
    String strings = "{\"items\": {\"type\": \"string\"}}";
    String either = "{\"anyOf\": [" + strings + ", {\"type\": \"array\"}]}";

    assertEquals(
        BoundedSchemaValidator.MAX_ERRORS, validate(Json.MAPPER.readTree(strings), numbers).size());
    assertEquals(List.of(), validate(Json.MAPPER.readTree(either), numbers));
  }

  private static List<Error> validate(JsonNode schema, JsonNode value) {
    return BoundedSchemaValidator.validate(
        () ->
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12).getSchema(schema),
        value);
  }
}
