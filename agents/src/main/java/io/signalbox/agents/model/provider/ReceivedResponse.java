package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Optional;

/**
 * A provider's complete response.
 *
 * @param api the API in which the provider answered, which may not be the one that was called
 * @param body the response, assembled if it was streamed
 * @param bytes the provider's bytes, unless it streamed
 */
record ReceivedResponse(ModelApi api, ObjectNode body, ModelReply reply, Optional<byte[]> bytes) {}
