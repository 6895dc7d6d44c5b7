package io.signalbox.agents.model.provider;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import org.junit.jupiter.api.Test;

final class PromptExpansionTest {
  @Test
  void aToolSchemaThatIncludesItselfManyTimesIsRefused() {
    ObjectNode schema = Json.object();
    ArrayNode parts = schema.putArray("allOf");
    for (int i = 0; i < 50; i++) {
      parts.addObject().put("$ref", "#");
    }
    assertThrows(RefusalException.class, () -> ProviderToolSchema.of(schema));
  }

  @Test
  void aLongChainOfReferencesIsCopied() {
    ObjectNode schema = Json.object();
    schema.putObject("properties").putObject("a").put("$ref", "#/$defs/d0");
    for (int i = 0; i < 10_000; i++) {
      schema.withObjectProperty("$defs").putObject("d" + i).put("$ref", "#/$defs/d" + (i + 1));
    }
    assertEquals(10_000, ProviderToolSchema.of(schema).path("$defs").size());
  }

  @Test
  void placeholdersCannotRepeatALargeValue() {
    var placeholders =
        new ScriptPlaceholders(Json.object().set("data", TextNode.valueOf("x".repeat(1 << 20))));
    ArrayNode template = Json.MAPPER.createArrayNode();
    for (int i = 0; i < 100; i++) {
      template.add("{{data}}");
    }
    assertThrows(RefusalException.class, () -> placeholders.fill(template));
  }

  @Test
  void aResponseWithTooManyTokensIsNotParsed() {
    assertTrue(ProviderJson.parse("[" + "1,".repeat(4_000_000) + "1]").isMissingNode());
  }
}
