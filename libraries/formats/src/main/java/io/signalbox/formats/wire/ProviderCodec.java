package io.signalbox.formats.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.RefusalException;

/**
 * Speaks one API towards providers. It knows bodies and streams, but no addresses or credentials.
 * Methods are pure and leave their arguments unchanged.
 */
public interface ProviderCodec {
  /**
   * Returns the request body. An option that the API lacks is reported in {@code losses}. Content
   * that it cannot carry is refused with {@link RefusalException#invalid}, in words that name it.
   * The body may share the schemas of tools with the prompt, so they must not be modified.
   */
  ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses);

  /**
   * Reads a successful response body, or the body that a {@link StreamDecoder} assembled. It
   * tolerates missing and unknown fields and never throws. An unknown finish reason is an error.
   */
  ModelReply decodeReply(JsonNode body);

  /** Creates the reader of one streamed response. */
  StreamDecoder newStreamDecoder();
}
