package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The budget and external inputs of one evaluation.
 *
 * @param now the time of the event batch, if there is one
 */
record JqEvaluationContext(
    JqBudget budget, Map<String, JsonNode> variables, Optional<Instant> now) {}
