package io.signalbox.protocol.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MessageDefinitionTest {
  private static MessageDefinition withSchema(String schema) throws IOException {
    String definition =
        "{'instructions':'Be brief.','tools':[{'name':'t','kind':'http','approvers':[],'parameters':%s}]}"
            .formatted(schema);
    return Json.MAPPER.readValue(definition.replace('\'', '"'), MessageDefinition.class);
  }

  @Test
  void aSchemaInAnotherOrderIsAnotherDefinition() throws IOException {
    MessageDefinition first = withSchema("{'a':1,'b':2}");
    assertThat(first.isSameAs(withSchema("{'a':1,'b':2}"))).isTrue();
    assertThat(first.isSameAs(withSchema("{'b':2,'a':1}"))).isFalse();
  }
}
