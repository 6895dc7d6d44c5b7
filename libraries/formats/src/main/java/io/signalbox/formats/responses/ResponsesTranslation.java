package io.signalbox.formats.responses;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.StreamEncoder;

/**
 * The translation of one request of the Responses API.
 *
 * @param echoes the fields of the request that the response repeats
 */
record ResponsesTranslation(
    Prompt prompt, ObjectNode echoes, ResponsesToolset toolset, TranslationLosses losses)
    implements ClientTranslation {
  @Override
  public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
    ResponsesStreamEncoder encoder = newEncoder(identity, false);
    for (ContentBlock block : reply.blocks()) {
      if (block instanceof ContentBlock.Text it) {
        encoder.text(it.text());
      } else if (block instanceof ContentBlock.Reasoning it) {
        encoder.reasoning(it.text());
        encoder.endReasoning(it);
      } else {
        encoder.block(block);
      }
    }
    return encoder.complete(reply);
  }

  @Override
  public StreamEncoder newStreamEncoder(ResponseIdentity identity) {
    return newEncoder(identity, true);
  }

  private ResponsesStreamEncoder newEncoder(ResponseIdentity identity, boolean streamed) {
    return new ResponsesStreamEncoder(
        identity.id(),
        ResponsesEnvelope.inProgress(identity, echoes),
        toolset,
        losses,
        new ResponsesEventWriter(streamed));
  }
}
