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
    "NotNow, failed, failed, failed",
    "Overtaken, failed, failed, unknown",
    "Gone, failed, failed, done",
    "Broken, failed, unknown, unknown",
    "Silent, failed, unknown, unknown",
  })
  void aCallThatMayHaveActedIsNeverToldAsFailed(
      String ending, String read, String write, String again) {
    assertThat(told(OutcomeClassifier.READ, ending)).isEqualTo(read);
    assertThat(told(OutcomeClassifier.WRITE, ending)).isEqualTo(write);
    assertThat(told(OutcomeClassifier.WRITE_AGAIN, ending)).isEqualTo(again);
  }

  @ParameterizedTest
  @CsvSource({
    // status, its words, to a POST, to a DELETE
    "300, '', Broken, Broken",
    "302, '', Broken, Broken",
    "303, '', Broken, Broken",
    "307, '', Declined, Declined",
    "400, no such field, Declined, Declined",
    "400, 'A version with this name already exists.', Overtaken, Overtaken",
    "401, '', NotNow, NotNow",
    "404, '', Declined, Gone",
    "408, '', Broken, Broken",
    "409, 'already being processed', NotNow, NotNow",
    "409, 'already there', Overtaken, Overtaken",
    "410, '', Declined, Gone",
    "412, '', Overtaken, Overtaken",
    "422, 'this project does not exist', Declined, Declined",
    "422, '{\"code\":\"already_exists\"}', Overtaken, Overtaken",
    "425, '', NotNow, NotNow",
    "429, '', NotNow, NotNow",
    "499, '', Broken, Broken",
    "500, '', Broken, Broken",
    "501, '', Declined, Declined",
    "502, '', Broken, Broken",
    "503, '', Broken, Broken",
    "504, '', Broken, Broken",
    "520, '', Broken, Broken",
    "524, '', Broken, Broken",
    "999, '', Broken, Broken",
  })
  void aStatusSaysWhatItMaySay(int status, String said, String post, String delete) {
    assertThat(HttpStatusClassifier.classify("POST", status, said, ERROR, NullNode.getInstance()))
        .satisfies(it -> assertThat(it.getClass().getSimpleName()).isEqualTo(post));
    assertThat(HttpStatusClassifier.classify("DELETE", status, said, ERROR, NullNode.getInstance()))
        .satisfies(it -> assertThat(it.getClass().getSimpleName()).isEqualTo(delete));
  }

  @Test
  void whatTheOtherSideSaidIsKeptForWhoeverCatchesIt() {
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
      case "NotNow" -> new CallEnding.TemporarilyDeclined(ERROR);
      case "Overtaken" -> new CallEnding.Conflict(ERROR);
      case "Gone" -> new CallEnding.AlreadyAbsent(ERROR, Json.object());
      case "Broken" -> new CallEnding.ServerError(ERROR);
      case "Silent" -> new CallEnding.NoResponse(ERROR);
      default -> throw new IllegalArgumentException(how);
    };
  }
}
