package io.signalbox.agents.guardrail.export;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guardrail.pii.PiiScanner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.suite.Pseudonymizer;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DocumentPseudonymsTest {
  private static JsonNode apply(String json, Set<String> keep, Set<String> replace)
      throws IOException {
    return new DocumentPseudonyms(
            new Pseudonymizer.Rules("t", ContentCipher.of(new byte[32]), keep, replace))
        .apply(Json.MAPPER.readTree(json))
        .document();
  }

  @Test
  void aValueHasOnePseudonymWhereverItOccurs() throws IOException {
    JsonNode result =
        apply(
            """
        {"task": "My name is Zoë Miller, write to zoe@shop.example.", "to": "ZOE@shop.example", "url": "/find?q=zoe%40shop.example",
         "arguments": "{\\"who\\": \\"Zo\\\\u00eb\\", \\"text\\": \\"Hi\\\\nzoe@shop.example\\"}", "note": "Miller called about Millers",
         "by": {"zoe@shop.example": 1}}""",
            Set.of(), Set.of());

    String address = result.path("to").asText();
    String[] words = result.path("task").asText().split("[ ,]+", -1);
    JsonNode arguments = Json.MAPPER.readTree(result.path("arguments").asText());
    assertThat(result.toString())
        .doesNotContainIgnoringCase("shop.example")
        .doesNotContain("Zoë", "00eb");
    assertThat(result.path("task").asText()).endsWith(address + ".");
    assertThat(result.path("url").asText()).endsWith(address.replace("@", "%40"));
    assertThat(arguments.path("who").asText()).isEqualTo(words[3]);
    assertThat(arguments.path("text").asText()).isEqualTo("Hi\n" + address);
    assertThat(result.path("note").asText()).isEqualTo(words[4] + " called about Millers");
    assertThat(result.path("by").has(address)).isTrue();
  }

  @Test
  void pseudonymsOfCardsAndAccountsAreValid() throws IOException {
    JsonNode result =
        apply(
            """
        {"card": "4242 4242 4242 4242", "iban": "DE89 3704 0044 0532 0130 00", "number": 4242424242424242}""",
            Set.of(),
            Set.of());
    assertThat(result.toString()).doesNotContain("4242 4242", "0532");
    assertThat(result.path("number").bigIntegerValue())
        .hasToString(result.path("card").asText().replace(" ", ""));
    assertThat(PiiScanner.find(result.path("iban").asText(), Set.of("iban"), "")).hasSize(1);
    assertThat(PiiScanner.find("card " + result.path("card").asText(), Set.of("card"), ""))
        .hasSize(1);
  }

  @Test
  void toolNamesAndKeptValuesStayAndNamedTextsGo() throws IOException {
    JsonNode result =
        apply(
            """
        {"tool": {"name": "Read", "parameters": {}}, "customer": {"name": "Ada King"}, "cc": "boss@shop.example", "text": "ask grace"}""",
            Set.of("boss@shop.example"),
            Set.of("Grace"));
    assertThat(result.toString())
        .contains("\"Read\"", "boss@shop.example")
        .doesNotContain("Ada", "King", "grace");
  }
}
