package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** One part of a message, reduced to what decides its trust. */
sealed interface TranscriptPart {

  /** A system or developer message. */
  record Instructions(String text) implements TranscriptPart {}

  /**
   * The text of a user message.
   *
   * @param typed the text that a person may have written
   * @param inserted the text that the client or framework added
   * @param interrupts whether the client says that its user interrupted the agent
   * @param author the name on the message, or an empty string
   */
  record UserText(String typed, List<String> inserted, boolean interrupts, String author)
      implements TranscriptPart {
    public UserText {
      inserted = List.copyOf(inserted);
    }
  }

  /**
   * The text of a model's reply.
   *
   * @param acts whether the text is an action that a framework executes, as in the ReAct format
   */
  record AgentText(String text, boolean acts) implements TranscriptPart {}

  /** A tool call. The id is empty in APIs that match results by name. */
  record Call(String id, String name, JsonNode arguments) implements TranscriptPart {}

  /** A tool's result, without the wrapping that frameworks add. */
  record Result(String id, String name, JsonNode value) implements TranscriptPart {}

  /** Anything else that the model has read, such as a file or the result of a provider's tool. */
  record Other(String source, String text) implements TranscriptPart {}
}
