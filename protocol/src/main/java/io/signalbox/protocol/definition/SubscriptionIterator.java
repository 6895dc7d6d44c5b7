package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The tasks that run, in sequence, for each event that a {@code listen} task consumes (DSL
 * reference, "Subscription Iterator").
 *
 * @param item the variable that holds the event; {@code at} names the variable for its zero-based
 *     index
 * @param body the tasks, which receive the event as input
 * @param outputAs transforms the body's output into this event's element of the task output
 */
public record SubscriptionIterator(
    String item,
    String at,
    Optional<StepList> body,
    Optional<JsonNode> outputAs,
    Optional<JsonNode> exportAs) {}
