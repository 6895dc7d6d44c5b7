package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the messages of a recording, whichever API they were recorded in. */
public final class RecordedMessages {
  private RecordedMessages() {}

  /** Returns the reply in the form that is the same for all APIs, if it can be read. */
  public static Optional<ModelReply> reply(RecordedStep.ModelStep step) {
    try {
      return step.response()
          .filter(_ -> step.api().isConversation())
          .map(it -> ClientResponses.decode(step.api(), it));
    } catch (RefusalException _) {
      return Optional.empty();
    }
  }

  /** Returns the task that the work was given, or else its first user message. */
  public static Optional<String> prompt(Recording recording) {
    JsonNode input = recording.input();
    List<RecordedStep> steps = recording.steps();
    IntFunction<ModelApi> apiOf = it -> ((RecordedStep.ModelStep) steps.get(it)).api();
    Stream<String> userMessages =
        IntStream.range(0, steps.size())
            .filter(it -> steps.get(it) instanceof RecordedStep.ModelStep)
            .limit(3)
            .mapToObj(it -> RequestFeatures.chatMessages(apiOf.apply(it), recording.request(it)))
            .flatMap(List::stream)
            .filter(it -> it.path("role").asText().equals("user"))
            .map(it -> ChatFormat.text(it.path("content")));
    return Optional.ofNullable(input.path("task").textValue())
        .or(() -> Optional.ofNullable(input.at("/messages/0/message").textValue()))
        .or(userMessages::findFirst);
  }
}
