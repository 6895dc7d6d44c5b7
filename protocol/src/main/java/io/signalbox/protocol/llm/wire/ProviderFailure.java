package io.signalbox.protocol.llm.wire;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Optional;

/**
 * The details of a provider's error that a client needs in order to react to it.
 *
 * @param api the API in which the provider answered
 * @param status the provider's HTTP status
 * @param code the error code in OpenAI's terms, such as {@code context_length_exceeded}: the
 *     provider's own if it has one of that form, and otherwise derived from its error
 * @param body the provider's error body with credentials masked, if it is a small JSON object
 */
public record ProviderFailure(
    ModelApi api,
    int status,
    Optional<String> code,
    Optional<String> param,
    Optional<JsonNode> body) {}
