package io.signalbox.agents.tool.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Outcome.Failed;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutcomeClassifierTest {
  private static final Failed ERROR = new Failed("communication", 500, "said so", Optional.empty());

  @ParameterizedTest
  @CsvSource({
    // how it ended, a read, a write, a write sent again
    "Done, done, done, done",
    "Unread, failed, unknown, unknown",
    "Unfit, failed, unknown, unknown",
    "Unsent, failed, failed, failed",
    "Declined, failed, failed, failed",
    "TemporarilyDeclined, failed, failed, failed",
    "Conflict, failed, failed, unknown",
    "AlreadyAbsent, failed, failed, done",
    "ServerError, failed, unknown, unknown",
    "Silent, failed, unknown, unknown",
  })
  void aCallThatMayHaveActedIsNeverReportedAsFailed(
      String ending, String read, String write, String again) {
    assertThat(told(OutcomeClassifier.READ, ending)).isEqualTo(read);
    assertThat(told(OutcomeClassifier.WRITE, ending)).isEqualTo(write);
    assertThat(told(OutcomeClassifier.WRITE_AGAIN, ending)).isEqualTo(again);
  }

  @ParameterizedTest
  @CsvSource({
    // status, its words, to a POST, to a DELETE
    "300, '', ServerError, ServerError",
    "302, '', ServerError, ServerError",
    "303, '', ServerError, ServerError",
    "307, '', Declined, Declined",
    "400, no such field, Declined, Declined",
    "400, 'A version with this name already exists.', Conflict, Conflict",
    "401, '', TemporarilyDeclined, TemporarilyDeclined",
    "404, '', Declined, AlreadyAbsent",
    "408, '', ServerError, ServerError",
    "409, 'already being processed', TemporarilyDeclined, TemporarilyDeclined",
    "409, 'already there', Conflict, Conflict",
    "410, '', Declined, AlreadyAbsent",
    "412, '', Conflict, Conflict",
    "422, 'this project does not exist', Declined, Declined",
    "422, '{\"code\":\"already_exists\"}', Conflict, Conflict",
    "425, '', TemporarilyDeclined, TemporarilyDeclined",
    "429, '', TemporarilyDeclined, TemporarilyDeclined",
    "499, '', ServerError, ServerError",
    "500, '', ServerError, ServerError",
    "501, '', Declined, Declined",
    "502, '', ServerError, ServerError",
    "503, '', ServerError, ServerError",
    "504, '', ServerError, ServerError",
    "520, '', ServerError, ServerError",
    "524, '', ServerError, ServerError",
    "999, '', ServerError, ServerError",
  })
  void theStatusDeterminesTheOutcome(int status, String said, String post, String delete) {
    assertThat(HttpStatusClassifier.classify("POST", status, said, ERROR, NullNode.getInstance()))
        .satisfies(it -> assertThat(it.getClass().getSimpleName()).isEqualTo(post));
    assertThat(HttpStatusClassifier.classify("DELETE", status, said, ERROR, NullNode.getInstance()))
        .satisfies(it -> assertThat(it.getClass().getSimpleName()).isEqualTo(delete));
  }

  @Test
  void theErrorResponseIsKeptForTheErrorHandler() {
    assertThat(OutcomeClassifier.WRITE.classify(new CallEnding.ServerError(ERROR)))
        .isEqualTo(new Outcome.Unknown("said so", Optional.of(ERROR), false));
  }

  private static String told(OutcomeClassifier stake, String ending) {
    return switch (stake.classify(ended(ending))) {
      case Outcome.Succeeded _ -> "done";
      case Outcome.Failed _ -> "failed";
      case Outcome.Unknown _ -> "unknown";
      case Outcome.Absent _ -> "absent";
    };
  }

  private static CallEnding ended(String how) {
    return switch (how) {
      case "Done" -> new CallEnding.Completed(Json.object());
      case "Unread" -> new CallEnding.ResponseUnreadable(ERROR);
      case "Unfit" -> new CallEnding.ResultInvalid(ERROR);
      case "Unsent" -> new CallEnding.NotSent(ERROR);
      case "Declined" -> new CallEnding.Declined(ERROR);
      case "TemporarilyDeclined" -> new CallEnding.TemporarilyDeclined(ERROR);
      case "Conflict" -> new CallEnding.Conflict(ERROR);
      case "AlreadyAbsent" -> new CallEnding.AlreadyAbsent(ERROR, Json.object());
      case "ServerError" -> new CallEnding.ServerError(ERROR);
      case "Silent" -> new CallEnding.NoResponse(ERROR);
      default -> throw new IllegalArgumentException(how);
    };
  }
}
