package io.signalbox.protocol.thread;

/**
 * Refers to a request in the {@link ThreadStore}.
 *
 * @param thread the id of its thread
 * @param digest a digest that covers the whole request
 */
public record StoredRequest(String thread, String digest) {}
