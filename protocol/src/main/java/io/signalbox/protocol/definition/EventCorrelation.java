package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A value that related events must share (DSL reference, "Correlation").
 *
 * @param from an expression that extracts the value from the event, with the envelope as {@code .}
 * @param expect the required value, as written in a definition or evaluated in a run; if absent,
 *     the first consumed event determines the value for the others
 */
public record EventCorrelation(String from, Optional<JsonNode> expect) {}
