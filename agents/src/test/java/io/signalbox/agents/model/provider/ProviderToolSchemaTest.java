package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class ProviderToolSchemaTest {
  private static JsonNode sent(String schema) {
    JsonNode sent = ProviderToolSchema.of(ModelRequestFixtures.json(schema));
    assertThat(sent.path("type").asText()).isEqualTo("object");
    leads(sent, sent);
    return sent;
  }

  private static void leads(JsonNode node, JsonNode root) {
    if (node.path("$ref").isTextual()) {
      assertThat(root.at(node.get("$ref").asText().substring(1)).isObject())
          .as("%s", root)
          .isTrue();
    }
    node.forEach(child -> leads(child, root));
  }

  @Test
  void definitionsAreIncludedUnderAnyName() {
    for (String place : new String[] {"definitions", "$defs", "components"}) {
      JsonNode sent =
          sent(
              "{'properties':{'when':{'$ref':'#/%1$s/Day'}},'%1$s':{'Day':{'type':'string'},'Unused':{}}}"
                  .formatted(place));
      assertThat(sent.at("/$defs/Day/type").asText()).isEqualTo("string");
      assertThat(sent.path("$defs")).hasSize(1);
    }
  }

  @Test
  void definitionsMayReferToEachOtherAndToThemselves() {
    JsonNode sent =
        sent(
            """
            {'properties':{'tree':{'$ref':'#/definitions/Node'}},'definitions':{
             'Node':{'properties':{'next':{'$ref':'#/definitions/Node'},'by':{'$ref':'#/definitions/A~1b'}}},
             'A/b':{'type':'string'}}}
            """);
    assertThat(sent.at("/$defs/Node/properties/next/$ref").asText()).isEqualTo("#/$defs/Node");
  }

  @Test
  void anUnresolvedReferenceAllowsAnyValue() {
    assertThat(sent("{'properties':{'a':{'$ref':'#/definitions/Gone','description':'b'}}}"))
        .isEqualTo(
            ModelRequestFixtures.json("{'type':'object','properties':{'a':{'description':'b'}}}"));
  }

  @Test
  void theObjectMayBeADefinitionItselfOrMadeOfSeveral() {
    JsonNode sent =
        sent(
            """
            {'$ref':'#/definitions/All','definitions':{
             'All':{'allOf':[{'$ref':'#/definitions/One'},{'properties':{'b':{'type':'string'}},'required':['b']}]},
             'One':{'properties':{'a':{'type':'integer'}},'required':['a']}}}
            """);
    assertThat(sent)
        .isEqualTo(
            ModelRequestFixtures.json(
                "{'type':'object','properties':{'a':{'type':'integer'},'b':{'type':'string'}},'required':['a','b']}"));
  }

  @Test
  void aPropertyMayHaveTheNameOfASchemaKeyword() {
    JsonNode sent =
        sent("{'properties':{'$ref':{'type':'string'},'definitions':{'type':'object'}}}");
    assertThat(sent.path("properties")).hasSize(2);
  }

  @Test
  void onlyThePartsThatChangeAreCopied() {
    String text =
        """
        {'properties':{'kept':{'type':['string','null']},'changed':{'title':'T','$id':'x',
         'anyOf':[{'type':'null'},{'$ref':'#/$defs/A','title':'U'},{'$ref':'#/none'}],
         'properties':{'id':{'id':'y','type':'string'}}}},'$defs':{'A':{'$anchor':'a'}}}
        """;
    JsonNode schema = ModelRequestFixtures.json(text);

    JsonNode sent = ProviderToolSchema.of(schema);

    assertThat(sent.at("/properties/kept")).isSameAs(schema.at("/properties/kept"));
    assertThat(sent.at("/properties/changed").toString().replace('"', '\''))
        .isEqualTo(
            "{'title':'T','anyOf':[{'type':'null'},{'$ref':'#/$defs/A','title':'U'},{}],"
                + "'properties':{'id':{'type':'string'}}}");
    assertThat(schema.toString()).isEqualTo(ModelRequestFixtures.json(text).toString());
  }
}
