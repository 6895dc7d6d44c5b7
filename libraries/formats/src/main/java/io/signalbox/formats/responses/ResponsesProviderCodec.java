package io.signalbox.formats.responses;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;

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
