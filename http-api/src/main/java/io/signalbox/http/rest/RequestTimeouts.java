package io.signalbox.http.rest;

import java.time.Duration;

/**
 * The timeouts and polling intervals of REST requests and streams.
 *
 * @param patience how long a request waits for another module's reply
 * @param limit the longest time that a request may wait for a run
 * @param call how long a request waits for a call before reporting it as still running
 * @param heartbeat how often an idle stream sends a heartbeat
 * @param poll the first interval at which a stream polls for new events
 * @param pollMost the longest polling interval of an idle stream
 */
public record RequestTimeouts(
    Duration patience,
    Duration limit,
    Duration call,
    Duration heartbeat,
    Duration poll,
    Duration pollMost) {}
