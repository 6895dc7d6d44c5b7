package io.signalbox.engine.definition;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which errors are certain while some values are still unknown. */
class ArgumentSchemaValidatorTest {
  private static final String SCHEMA =
      """
      {"type": "object", "additionalProperties": false, "properties": {
        "body": {"type": "object", "required": ["amount"], "properties": {"amount": {"type": "number"}}},
        "tags": {"type": "array", "uniqueItems": true},
        "payee": {"anyOf": [{"properties": {"id": {"type": "integer"}}}, {"required": ["name"]}]}}}
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      {"body": "{}"}                             | /body
      {"body": "${ . }"}                         | ''
      {"body": {"amount": "${ .n }"}}            | ''
      {"body": {"amount": "40"}, "tags": "${.}"} | /body/amount
      {"body": {"note": "${ .n }"}}              | /body
      {"tags": ["${ .a }", "${ .a }"]}           | ''
      {"tags": {"a": "${ .a }"}}                 | /tags
      {"payee": {"id": "${ .id }"}}              | ''
      {"payee": {"id": "x"}}                     | /payee/id /payee
      "${ .arguments }"                          | ''
      """)
  void onlyErrorsThatNoExpressionCanCureAreReported(String value, String pointers)
      throws Exception {
    List<ValidationError> errors =
        ArgumentSchemaValidator.findCertainErrors(
            Json.MAPPER.readTree(SCHEMA), Json.MAPPER.readTree(value), "", it -> it.contains("${"));
    assertThat(errors.stream().map(ValidationError::pointer).collect(Collectors.joining(" ")))
        .isEqualTo(pointers);
  }
}
