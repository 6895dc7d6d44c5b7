package io.signalbox.protocol.event;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;

/**
 * An event whose delivery failed on every attempt, or a hook's delivery that may be a replay.
 *
 * @param kind {@code event} if it was for a listening run, or {@code start} if it should have
 *     started a run
 * @param run the target run, which is empty for a hook's delivery
 * @param reason the error of the last attempt
 * @param body the event
 */
public record DeadLetter(
    String id, String kind, Instant at, int attempts, String reason, String run, JsonNode body) {}
