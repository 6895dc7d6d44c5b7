package io.signalbox.agents.hands.sql;

import io.signalbox.agents.hands.kit.Secret;

/** The connection details of the gateway's own PostgreSQL database. */
public record GatewayDatabase(String jdbcUrl, String user, Secret password) {}
