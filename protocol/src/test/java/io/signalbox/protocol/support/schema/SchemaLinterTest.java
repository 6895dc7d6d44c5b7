package io.signalbox.protocol.support.schema;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaLinterTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '§',
      textBlock =
          """
          true | {'type':'objekt'}
          true | {'properties':{'n':{'type':'int'}}}
          true | {'required':'n'}
          true | {'properties':{'n':{'pattern':'('}}}
          true | {'properties':{'n':{'$ref':'#/$defs/absent'}}}
          false | {'type':'object','x-note':1,'properties':{'next':{'$ref':'#'}}}
          false | {'$schema':'http://json-schema.org/draft-07/schema#','items':[{'type':'string'}]}
          """)
  void aSchemaIsCheckedAgainstItsOwnDialect(boolean invalid, String schema) throws Exception {
    var error = SchemaLinter.findError(Json.MAPPER.readTree(schema.replace('\'', '"')));
    assertThat(error.isPresent()).as(error.toString()).isEqualTo(invalid);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aDefinitionThatIsUsedManyTimesIsCheckedOnce() {
    var schema = Json.object().put("$ref", "#/$defs/d0");
    var definitions = schema.putObject("$defs");
    for (int i = 0; i < 36; i++) {
      var properties = definitions.putObject("d" + i).putObject("properties");
      properties.putObject("left").put("$ref", "#/$defs/d" + (i + 1));
      properties.putObject("right").put("$ref", "#/$defs/d" + (i + 1));
    }
    definitions.putObject("d36");
    assertThat(SchemaLinter.findError(schema)).isEmpty();
  }
}
