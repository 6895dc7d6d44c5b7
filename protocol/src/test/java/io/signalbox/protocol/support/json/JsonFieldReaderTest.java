package io.signalbox.protocol.support.json;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonFieldReaderTest {
  @Test
  void aMissingChoiceListsItsOptions() {
    var fields = JsonFieldReader.of(JsonNodeFactory.instance.objectNode());
    fields.requiredChoice("type", List.of("github", "slack"));
    assertThatThrownBy(fields::validate)
        .hasMessageEndingWith("/type is required, and must be one of [github, slack]");
  }
}
