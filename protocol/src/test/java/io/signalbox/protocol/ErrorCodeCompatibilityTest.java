package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Errors from older and newer versions are readable, and only old ones are classified by text. */
class ErrorCodeCompatibilityTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          403 | egress: nothing was sent: host.test: is inside     | EGRESS_DENIED
          422 | the model declined: I will not                     | MODEL_REFUSED
          403 | the secret 'token' is not configured: set it       | SECRET_MISSING
          502 | the result does not fit what the tool declares: /a | RESULT_INVALID
          400 | the output does not fit /do/0/a/output/schema: /a  | RESULT_INVALID
          503 | datasource main: connection refused                | DATASOURCE_UNAVAILABLE
          500 | datasource main: syntax error                      | RUNTIME_ERROR
          """)
  void onlyAnErrorWithoutACodeIsClassifiedByItsWording(int status, String detail, ErrorCode code)
      throws JsonProcessingException {
    Outcome.Failed failure = new Outcome.Failed("runtime", status, detail, Optional.empty());
    WorkflowError error = WorkflowError.standard("runtime", status, "Error", detail, "/do/0/a");

    assertThat(withoutCode(failure, Outcome.Failed.class).errorCode()).isEqualTo(code);
    assertThat(withoutCode(error, WorkflowError.class).errorCode()).isEqualTo(code);
    assertThat(failure.errorCode()).isEqualTo(ErrorCode.RUNTIME_ERROR);
    assertThat(error.errorCode()).isEqualTo(ErrorCode.RUNTIME_ERROR);
  }

  @Test
  void anOldUnknownOutcomeRevealsALostNode() throws JsonProcessingException {
    Outcome.Unknown lost = new Outcome.Unknown("the gateway stopped while the call was in flight");
    assertThat(withoutCode(lost, Outcome.Unknown.class).errorCode()).isEqualTo(ErrorCode.NODE_LOST);
    assertThat(lost.errorCode()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
  }

  @Test
  void oldTitlesAndReasonsCountOnlyWithoutACode() {
    Optional<String> other = ErrorCode.ERROR_RAISED.asField();
    assertThat(LegacyErrorPhrases.isRefusal(Optional.empty(), "Not allowed")).isTrue();
    assertThat(LegacyErrorPhrases.isRefusal(other, "Not allowed")).isFalse();
    assertThat(LegacyErrorPhrases.isLeaseExpiry(Optional.empty(), "nothing was sent: x")).isTrue();
    assertThat(LegacyErrorPhrases.isLeaseExpiry(other, "nothing was sent: x")).isFalse();
    assertThat(LegacyErrorPhrases.isLeaseExpiry(ErrorCode.LEASE_EXPIRED.asField(), "x")).isTrue();
  }

  @Test
  void oldMessagesAreReadWithoutACode() throws JsonProcessingException {
    assertThat(withoutCode(new Refusal.NotFound("x"), Refusal.class).code()).isEmpty();
    assertThat(withoutCode(new ModelAnswer.Failed(429, "x"), ModelAnswer.Failed.class).errorCode())
        .isEqualTo(ErrorCode.RATE_LIMITED);
  }

  @Test
  void aCodeOfANewerVersionIsKeptAndCountsAsTheGeneralCode() throws JsonProcessingException {
    ObjectNode json = (ObjectNode) Json.tree(WorkflowError.standard("timeout", 408, "T", "d", ""));
    WorkflowError error = Json.MAPPER.treeToValue(json.put("code", "new"), WorkflowError.class);
    assertThat(error.code()).contains("new");
    assertThat(error.errorCode()).isEqualTo(ErrorCode.TIMEOUT);
  }

  @Test
  void copiesKeepTheCode() {
    Outcome.Failed failure =
        new Outcome.Failed("runtime", 500, "x", Optional.empty()).withCode(ErrorCode.EGRESS_DENIED);
    Outcome unknown =
        new Outcome.Unknown("x", Optional.of(failure), false).withCode(ErrorCode.NODE_LOST);
    assertThat(unknown.mapMessages(text -> text)).isEqualTo(unknown);
  }

  @ParameterizedTest
  @CsvSource({
    "guardrail:cards, guardrail_blocked",
    "budget:monthly, budget_exceeded",
    "permission:run:start, permission_denied",
    "approval-four-eyes, approver_not_allowed",
    "policy:no-deletes/1, policy_denied"
  })
  void aRefusalHasTheCodeOfItsRule(String rule, String code) {
    assertThat(new Refusal.NotAllowed("x", rule).code()).contains(code);
  }

  private static <T> T withoutCode(Object value, Class<T> type) throws JsonProcessingException {
    ObjectNode json = (ObjectNode) Json.tree(value);
    assertThat(json.remove("code")).isNotNull();
    return Json.MAPPER.treeToValue(json, type);
  }
}
