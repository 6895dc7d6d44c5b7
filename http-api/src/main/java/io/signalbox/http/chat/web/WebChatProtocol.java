package io.signalbox.http.chat.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/** The formats of one chat protocol. Implementations are pure. */
interface WebChatProtocol {

  /** Reads a request's body, or throws a refusal that says what is wrong with it. */
  WebChatRequest parse(JsonNode body);

  /** Returns the conversation in the form in which the protocol's clients keep it. */
  ObjectNode history(ChatTranscript transcript);

  /**
   * Returns the encoder of the response to a request.
   *
   * @param turn the key of the turn that the request's user message began, if it has one
   */
  Encoder encoder(JsonNode body, ChatTranscript transcript, Optional<String> turn);

  /** Encodes one response. It remembers what it has sent, and sends only the difference. */
  interface Encoder {
    /** Returns the frames that bring the client up to date with the transcript. */
    List<JsonNode> next();

    /** Returns the frame, which the client does not store, that names a crew's working members. */
    JsonNode progress(JsonNode data);

    /** Returns the frames that end the response with an error. */
    List<JsonNode> fail(ChatTranscript.Failure failure);

    /** Returns whether the last frame has been returned. */
    boolean hasEnded();
  }
}
