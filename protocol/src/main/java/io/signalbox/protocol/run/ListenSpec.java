package io.signalbox.protocol.run;

import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventReadMode;

/**
 * The events that a run listens for. Expressions that do not depend on the event are already
 * evaluated.
 *
 * @param each whether each event passes through its own tasks before it counts as consumed
 */
public record ListenSpec(EventConsumption to, EventReadMode read, boolean each) {}
