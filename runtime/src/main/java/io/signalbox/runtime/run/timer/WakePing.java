package io.signalbox.runtime.run.timer;

/**
 * Tells one entity to check whether it has work to do.
 *
 * @param kind {@code run} or {@code session}
 * @param seenAt the sequence number of the entity's last journal row when it was recorded; the ping
 *     has no effect if the entity has moved past it
 */
public record WakePing(String kind, String entityId, long seenAt) {}
