package io.signalbox.agents.model.identity;

import java.time.Instant;

/** Credentials and the time at which their issuer stops accepting them. */
record Expiring<T>(T value, Instant expiresAt) {}
