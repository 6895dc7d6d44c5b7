package io.signalbox.incidents.activity;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SymptomTest {
  @ParameterizedTest
  @CsvSource({
    "FAILURE, tool_error, /description, false, NONE",
    "FAILURE, arguments_invalid, /description, false, WORDING",
    "FAILURE, tool_error, /description /config/url, false, BEHAVIOUR",
    "FAILURE, expression_failed, /document/version /document/summary, false, NONE",
    "FAILURE, expression_failed, /document/version /do, false, BEHAVIOUR",
    "FAILURE, expression_failed, /timeout, false, NONE",
    "STUCK, outcome_unknown, /timeout, false, BEHAVIOUR",
    "FALLBACK, fallback, /prices/m/input, false, NONE",
    "COST, cost, /prices/m/input, false, BEHAVIOUR",
    "DENIAL, policy_denied, /rules, true, RULE",
    "DENIAL, policy_denied, /description, true, NONE"
  })
  void anEditCountsOnlyIfItsFieldsCanCauseTheTrouble(
      ProblemKind kind, String code, String fields, boolean isRule, Symptom.Influence expected) {
    var symptom = new Symptom(new CallSeries("t", "", "agent:a", "tool:b"), kind, code);
    var edit = new SuspectFinder.Bodies(body(fields, "old"), body(fields, "new"));
    assertThat(symptom.judge(edit, isRule ? "policy" : "tool")).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "model_not_found, agent, /instructions /tools, NONE",
    "model_not_found, agent, /instructions /model, BEHAVIOUR",
    "model_not_found, agent, /fallbacks, BEHAVIOUR",
    "model_not_found, workflow, /do/ask/with/prompt, NONE",
    "model_not_found, workflow, /do/ask/with/agent, BEHAVIOUR",
    "model_not_found, provider, /baseUrl, BEHAVIOUR",
    "authentication_failed, agent, /instructions, NONE",
    "model_failed, agent, /instructions, BEHAVIOUR"
  })
  void onlyAnotherChoiceOfModelsExplainsAModelThatCannotBeReached(
      String code, String resourceKind, String fields, Symptom.Influence expected) {
    var series = new CallSeries("t", "", "agent:a", "model:p/m");
    var edit = new SuspectFinder.Bodies(body(fields, "old"), body(fields, "new"));
    assertThat(new Symptom(series, ProblemKind.FAILURE, code).judge(edit, resourceKind))
        .isEqualTo(expected);
  }

  private static ObjectNode body(String fields, String value) {
    ObjectNode body = Json.object();
    for (String field : fields.split(" ", -1)) {
      JsonPointer pointer = JsonPointer.compile(field);
      body.withObject(pointer.head()).put(pointer.last().getMatchingProperty(), value);
    }
    return body;
  }
}
