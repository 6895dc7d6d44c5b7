package io.signalbox.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordedReplyMatcherTest {
  private static RecordedStep reply(int call) {
    return reply(call, Json.object());
  }

  private static RecordedStep reply(int call, JsonNode fields) {
    List<JsonNode> messages = new ArrayList<>();
    messages.add(Json.object().put("role", "user").put("content", "Go"));
    for (int i = 1; i < call; i++) {
      messages.add(Json.object().put("role", "assistant").put("content", "One moment."));
    }
    return new RecordedStep.ModelStep(
        ModelApi.CHAT,
        "m",
        Optional.of("clerk"),
        new RecordedStep.Request(Optional.empty(), 0, messages, Optional.of(fields)),
        Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE)),
        Usage.NONE,
        0,
        Optional.empty());
  }

  @Test
  void aSummaryAnswersOnlyARequestForASummary() {
    JsonNode fields = Json.object().set("metadata", Json.object().put("purpose", "summary"));
    RecordedReplyMatcher matcher =
        new RecordedReplyMatcher(RecordingComparatorTest.job(reply(1, fields), reply(1)));

    assertThat(matcher.findForAgent("clerk", "Go", 1, Set.of()).orElseThrow().index()).isOne();
    assertThat(matcher.findSummary("clerk", "Go", Set.of()).orElseThrow().index()).isZero();
    assertThat(matcher.findSummary("clerk", "Go", Set.of(0))).isEmpty();
  }

  private static RecordedStep failure(String message) {
    JsonNode asked = Json.object().put("role", "user").put("content", message);
    return new RecordedStep.ModelStep(
        ModelApi.CHAT,
        "m",
        Optional.of("clerk"),
        new RecordedStep.Request(Optional.empty(), 0, List.of(asked), Optional.of(Json.object())),
        Optional.of(new Outcome.Failed("communication", 400, "Refused.", Optional.empty())),
        Usage.NONE,
        0,
        Optional.empty());
  }

  @Test
  void aFailureIsRepeatedOnlyIfItsCallWasNeverAnswered() {
    Recording recording = RecordingComparatorTest.job(failure("Go"), failure("Stop"), reply(1));
    RecordedReplyMatcher matcher = new RecordedReplyMatcher(recording);

    assertThat(matcher.findForAgent("clerk", "Stop", 1, Set.of()).orElseThrow().index()).isOne();
    assertThat(matcher.findForAgent("clerk", "Go", 1, Set.of()).orElseThrow().index()).isEqualTo(2);
    assertThat(matcher.findForAgent("clerk", "Go", 1, Set.of(2))).isEmpty();
    assertThat(RecordedFailure.findWarning(recording)).isEmpty();
    assertThat(RecordedFailure.findWarning(RecordingComparatorTest.job(reply(1), failure("Stop"))))
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Go", "Go on"})
  void sessionsThatRanAtOnceCanBeReplayedOneAfterTheOther(String message) {
    RecordedReplyMatcher matcher =
        new RecordedReplyMatcher(
            RecordingComparatorTest.job(reply(1), reply(1), reply(2), reply(2)));
    Set<Integer> used = new LinkedHashSet<>();

    for (int call : List.of(1, 2, 1, 2)) {
      used.add(matcher.findForAgent("clerk", message, call, used).orElseThrow().index());
    }

    assertThat(used).containsExactly(0, 2, 1, 3);
    assertThat(matcher.findForAgent("clerk", message, 3, used)).isEmpty();
  }
}
