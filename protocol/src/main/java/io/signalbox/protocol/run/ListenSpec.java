package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventReadMode;
import java.time.Instant;
import java.util.Optional;

/**
 * The events that a run listens for. Expressions that do not depend on the event are already
 * evaluated.
 *
 * @param each whether each event passes through its own tasks before it counts as consumed
 * @param since with the safe defaults, the time from which the task gets earlier events
 */
public record ListenSpec(
    EventConsumption to,
    EventReadMode read,
    boolean each,
    @JsonInclude(JsonInclude.Include.NON_ABSENT) Optional<Instant> since) {}
