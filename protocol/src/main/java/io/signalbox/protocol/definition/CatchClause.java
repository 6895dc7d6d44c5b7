package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * The {@code catch} of a try task: the errors it catches, its retry policy and its handler.
 *
 * @param with the error properties that must match; an empty object catches every error
 * @param as the variable that holds the error, {@code error} by default
 */
public record CatchClause(
    JsonNode with,
    String as,
    Optional<String> when,
    Optional<String> exceptWhen,
    Optional<WorkflowRetryPolicy> retry,
    Optional<StepList> handler) {}
