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
    assertThat(symptom.judge(edit, isRule)).isEqualTo(expected);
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
