package io.signalbox.protocol.run;

import io.signalbox.protocol.definition.Consumption;
import io.signalbox.protocol.definition.ReadAs;

/**
 * The events that a run listens for. Expressions that do not depend on the event are already
 * evaluated.
 *
 * @param each whether each event passes through its own tasks before it counts as consumed
 */
public record Listening(Consumption to, ReadAs read, boolean each) {}
