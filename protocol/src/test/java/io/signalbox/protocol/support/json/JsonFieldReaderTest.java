package io.signalbox.protocol.support.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonFieldReaderTest {
  @Test
  void anInvalidDiscriminatorIsReportedWithoutTheOtherFields() {
    var body = JsonNodeFactory.instance.objectNode().put("kind", "email").put("host", "mail");
    var fields = JsonFieldReader.of(body);
    assertThat(fields.discriminator("kind", List.of("slack", "email"))).isEqualTo("email");
    assertThatThrownBy(() -> fields.discriminator("kind", List.of("slack")))
        .hasMessageEndingWith("/kind must be one of [slack]");
  }

  @Test
  void aMissingChoiceListsItsOptions() {
    var fields = JsonFieldReader.of(JsonNodeFactory.instance.objectNode());
    fields.requiredChoice("type", List.of("github", "slack"));
    assertThatThrownBy(fields::validate)
        .hasMessageEndingWith("/type is required, and must be one of [github, slack]");
  }
}
