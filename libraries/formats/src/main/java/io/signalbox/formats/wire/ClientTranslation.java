package io.signalbox.formats.wire;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;

/** The translation of one client request to the neutral model, and of its reply back. */
public interface ClientTranslation {
  /** Returns the request in the neutral model. */
  Prompt prompt();

  /** Returns the body of a response that is not streamed. */
  ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply);

  /** Creates the writer of a streamed response. */
  StreamEncoder newStreamEncoder(ResponseIdentity identity);
}
