package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.codec.ClientRequests;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.thread.ModelCallReference;
import java.time.Duration;
import java.util.List;

/**
 * Builds model calls that carry their content in the run's input, as nodes from before threads
 * expect it. This form is used only while such a node is in the cluster. All methods are pure.
 */
final class InlineModelCalls {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(30);

  private InlineModelCalls() {}

  /**
   * Builds the input of {@code ask-model}, or fails with 503 if this form cannot serve the request.
   *
   * @param losses collects the options that the chat format cannot express
   */
  static ObjectNode input(String callerId, AdmittedRequest admitted, TranslationLosses losses) {
    if (!admitted.keepContent()) {
      throw unavailable("A call whose content may not be stored");
    }
    if (admitted.form() == AdmittedRequest.Form.TOKEN_COUNT) {
      throw unavailable("A token count");
    }
    ClientRequest request = admitted.request();
    ObjectNode chat;
    try {
      chat = ClientRequests.asChat(request, losses);
    } catch (RefusalException e) {
      throw unavailable("A request that needs its own API (" + e.refusal().detail() + ")");
    }
    // The response is put into the client's form when it is delivered.
    chat.remove(List.of("stream", "stream_options", "encoding_format", ModelCallReference.FIELD));
    ObjectNode input =
        Json.object()
            .put("model", request.model())
            .put("owner", callerId)
            .put("instructed", request.body().field("instructions").isTextual())
            .set("request", chat);
    // This content enters a run, so it gets the checks of any other run input.
    return (ObjectNode) RequestBodyReader.parse(RawJson.serialize(input));
  }

  static ProblemException unavailable(String subject) {
    return ProblemException.notReady(
        subject
            + " cannot be served while the cluster has a node of an earlier version. Retry when"
            + " every node is upgraded.",
        RETRY_AFTER);
  }
}
