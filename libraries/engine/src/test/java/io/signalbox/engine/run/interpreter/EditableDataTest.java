package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.RunStatus;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EditableDataTest {
  private static final String FORM =
      "data: {to: ada, id: 1.0}, schema: {required: [body], properties: {to: {readOnly: true}, body: {type: string}}}";

  private static RunSimulator asking(String with) {
    return RunSimulator.of(
            "- ask: {call: approval, with: {title: T, approvers: ['role:boss'], %s}}"
                .formatted(with))
        .start("{}");
  }

  private static RunSimulator edit(RunSimulator play, String by, String data) {
    return play.edit("r1-2", Optional.of(data.replace('\'', '"')), Optional.empty(), by, "boss");
  }

  @Test
  void theWorkflowGetsTheEditAndTheComment() {
    JsonNode output =
        edit(asking(FORM).crash(), "user:bo", "{'to':'ada','id':1,'body':'Hi'}").output();
    assertThat(output.at("/data/body").asText()).isEqualTo("Hi");
    assertThat(output.path("reason").asText()).isEqualTo("fine");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'to':'ada','id':1,'body':7}",
        "{'to':'eve','id':1,'body':'Hi'}",
        "{'to':'ada','body':'Hi'}",
        "{'to':'ada','id':1,'body':'Hi','bcc':'eve'}"
      })
  void onlyTheFormsFieldsChangeAndOnlyWithinTheSchema(String data) {
    RunSimulator play = edit(asking(FORM), "user:bo", data);
    assertThat(play.refusal).containsInstanceOf(Refusal.Invalid.class);
    assertThat(play.status()).isEqualTo(RunStatus.WAITING);
  }

  @Test
  void anIncompleteFormCanOnlyBeRejected() {
    RunSimulator play = asking(FORM);
    assertThat(play.decide("r1-2", "approve", "user:bo", "boss").refusal).isPresent();
    assertThat(play.decide("r1-2", "reject", "user:bo", "boss").output().at("/data/to").asText())
        .isEqualTo("ada");
  }

  @Test
  void anEditKeepsTheTypesAndVoidsEarlierVotes() {
    RunSimulator play =
        asking("data: {n: 1}, quorum: 2").decide("r1-2", "approve", "user:bo", "boss");
    assertThat(edit(play, "user:cy", "{'n':'two'}").refusal).isPresent();
    assertThat(edit(play, "user:cy", "{'n':2}").status()).isEqualTo(RunStatus.WAITING);
    assertThat(play.decide("r1-2", "approve", "user:bo", "boss").output().at("/data/n").asInt())
        .isEqualTo(2);
  }

  @Test
  void dataThatIsNoObjectFailsTheTask() {
    assertThat(asking("data: '${ .missing }'").status()).isEqualTo(RunStatus.FAULTED);
  }
}
