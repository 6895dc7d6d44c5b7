package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class JsonTextTest {
  private static final JsonNode RUN =
      CliJson.parseLenient(
          """
          {"id": "a", "title": "$1 {id} %s", "usage": {"cost": 1500000}, "roles": ["x", "y"]}
          """);

  @Test
  void fieldsAndArgumentsAppearInTheirFormats() {
    assertThat(
            JsonText.fill(
                RUN, "{id} %s {usage/cost:dollars} {usage/cost:count} {roles:list} %s", 1, 2))
        .isEqualTo("a 1 $1.50 1,500,000 x, y 2");
    assertThat(JsonText.fill(RUN, "[{absent}] [{absent:number}] [{absent:time}]"))
        .isEqualTo("[] [0] []");
  }

  @Test
  void valuesAreNotReadAsTemplates() {
    assertThat(JsonText.fill(RUN, "{title} %s", "{id} \\")).isEqualTo("$1 {id} %s {id} \\");
  }

  @Test
  void anUnknownFormatIsRefused() {
    assertThatThrownBy(() -> JsonText.fill(RUN, "{id:date}")).hasMessageContaining("{id:date}");
  }
}
