package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

class MistralModelTest extends ChatContract {
  @Override
  String provider() {
    return "mistral";
  }

  @Override
  String thought() {
    return "{\"type\":\"thinking\",\"thinking\":[{\"type\":\"text\",\"text\":\"the diff first\"}]}";
  }

  @Test
  void idsOfCallsBecomeNineLettersAndDigits() throws InterruptedException {
    server.willAnswer(200, textBody());
    completed("{'seed':7,'messages':[{'tool_calls':[{'id':'call_1'}]},{'tool_call_id':'call_1'}]}");
    JsonNode body = server.got.take().body();
    assertThat(body.at("/messages/0/tool_calls/0/id").asText())
        .matches("[a-zA-Z0-9]{9}")
        .isEqualTo(body.at("/messages/1/tool_call_id").asText());
    assertThat(body.path("random_seed").asInt()).isEqualTo(7);
  }
}
