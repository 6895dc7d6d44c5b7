package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class MistralModelTest extends ChatContract {
  @Override
  String provider() {
    return "mistral";
  }

  @Test
  void idsOfCallsBecomeNineLettersAndDigits() {
    JsonNode body =
        new OpenAiFormat(OpenAiFormat.Dialect.MISTRAL)
            .requestBody(
                (ObjectNode)
                    ModelRequestFixtures.json(
                        "{'seed':7,'messages':[{'tool_calls':[{'id':'call_1'}]},{'tool_call_id':'call_1'}]}"));
    assertThat(body.at("/messages/0/tool_calls/0/id").asText())
        .matches("[a-z0-9]{9}")
        .isEqualTo(body.at("/messages/1/tool_call_id").asText());
    assertThat(body.path("random_seed").asInt()).isEqualTo(7);
  }
}
