package io.signalbox.protocol.llm.responses;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.llm.ModelReply;
import io.signalbox.protocol.llm.Prompt;
import io.signalbox.protocol.llm.TranslationLosses;
import io.signalbox.protocol.llm.wire.ProviderCodec;
import io.signalbox.protocol.llm.wire.ProviderTarget;
import io.signalbox.protocol.llm.wire.StreamDecoder;

/**
 * Speaks OpenAI's Responses API towards providers. Requests store nothing at the provider, so the
 * model's reasoning travels with the conversation as encrypted content.
 */
public final class ResponsesProviderCodec implements ProviderCodec {
  /** Creates the codec, which has no state. */
  public ResponsesProviderCodec() {}

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    return ResponsesRequestWriter.write(prompt, target, losses);
  }

  @Override
  public ModelReply decodeReply(JsonNode body) {
    return ResponsesReplyReader.read(body);
  }

  @Override
  public StreamDecoder newStreamDecoder() {
    return new ResponsesStreamDecoder();
  }
}
