package io.signalbox.protocol.access;

import io.signalbox.protocol.Sent;

/** Tells every node to discard its cached keys of a tenant. */
public record KeyRevoked(String tenant) implements Sent {}
