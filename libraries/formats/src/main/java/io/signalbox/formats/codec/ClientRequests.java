package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;

/** Converts client requests to the one format in which jobs and agents read them. */
public final class ClientRequests {
  private ClientRequests() {}

  /**
   * Returns a new tree of the request in OpenAI's chat or embeddings format.
   *
   * @throws RefusalException if the request has no meaning outside its own API
   */
  public static ObjectNode asChat(ClientRequest request) {
    if (request.api() == ModelApi.CHAT || !request.api().isConversation()) {
      return request.body().tree();
    }
    var codec = ClientCodecs.of(request.api());
    Prompt prompt = codec.translate(request.body().tree(), new TranslationLosses()).prompt();
    return ChatCompletions.request(prompt).put("model", request.model());
  }
}
