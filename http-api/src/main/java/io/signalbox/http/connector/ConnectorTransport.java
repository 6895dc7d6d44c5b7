package io.signalbox.http.connector;

import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The properties and operations of one connector connection.
 *
 * @param address the connector's remote address
 * @param certificateExpiry when the connector's certificate expires
 * @param frameLimit the maximum length of an inbound frame, in characters
 * @param certificateCheck returns why the certificate is no longer trusted, or empty while it is;
 *     it may read files
 * @param send queues a frame for sending and returns false if the buffer is full
 * @param close closes the connection after the queued frames have been sent
 */
record ConnectorTransport(
    ConnectorId id,
    String address,
    Instant certificateExpiry,
    long frameLimit,
    Supplier<Optional<String>> certificateCheck,
    Predicate<ConnectorFrame> send,
    Runnable close) {}
