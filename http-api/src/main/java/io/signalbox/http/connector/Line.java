package io.signalbox.http.connector;

import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.Frame;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The properties and operations of one connector connection.
 *
 * @param address the connector's remote address
 * @param until when the connector's certificate expires
 * @param frameLimit the maximum length of an inbound frame, in characters
 * @param distrust returns why the certificate is no longer trusted, or empty while it is; it may
 *     read files
 * @param say queues a frame for sending and returns false if the buffer is full
 * @param close closes the connection after the queued frames have been sent
 */
record Line(
    ConnectorId id,
    String address,
    Instant until,
    long frameLimit,
    Supplier<Optional<String>> distrust,
    Predicate<Frame> say,
    Runnable close) {}
