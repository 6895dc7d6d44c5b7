package io.signalbox.formats.wire;

import java.util.Optional;

/**
 * The model for which a request is encoded.
 *
 * @param model the model as its provider names it
 * @param maxOutputTokens the most that the model can write, if known; an API that requires a limit
 *     gets this one when the prompt has none
 */
public record ProviderTarget(String model, boolean stream, Optional<Integer> maxOutputTokens) {}
