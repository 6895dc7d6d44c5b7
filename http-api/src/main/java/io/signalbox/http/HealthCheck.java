package io.signalbox.http;

/** The result of one readiness check. If the check is down, {@code detail} gives the reason. */
public record HealthCheck(String name, boolean up, String detail) {}
