package io.signalbox.http.rest.support;

import java.time.Duration;

/**
 * The timeouts and polling intervals of REST requests and streams.
 *
 * @param askTimeout how long a request waits for another module's reply
 * @param maxWait the longest time that a request may wait for a run
 * @param callWait how long a request waits for a call before reporting it as still running
 * @param heartbeat how often an idle stream sends a heartbeat
 * @param pollInterval the first interval at which a stream polls for new events
 * @param maxPollInterval the longest polling interval of an idle stream
 */
public record RequestTimeouts(
    Duration askTimeout,
    Duration maxWait,
    Duration callWait,
    Duration heartbeat,
    Duration pollInterval,
    Duration maxPollInterval) {}
