package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * Describes a call of a job to the endpoints that deliver tool results.
 *
 * @param reference a digest that differs between calls, also between those of different jobs
 * @param tool the tool's name in the catalog, or the model of a model call
 * @param arguments the arguments that the client sent
 * @param editedArguments the arguments with which an approver replaced them
 * @param mayRepeat whether the call was executed although it may repeat an equal one
 * @param lease present while a process may execute the call
 */
public record JobToolCallView(
    String reference,
    String tool,
    JsonNode arguments,
    Optional<JsonNode> editedArguments,
    boolean mayRepeat,
    Optional<ActionLease> lease) {}
