package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * An earlier call that a request in the Responses API refers to.
 *
 * @param request its body, which may have references of its own
 * @param response the response that its client received
 */
public record EarlierExchange(RawJson request, JsonNode response) {}
