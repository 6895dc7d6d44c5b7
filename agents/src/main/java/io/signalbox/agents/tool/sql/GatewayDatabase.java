package io.signalbox.agents.tool.sql;

import io.signalbox.agents.tool.support.ConfiguredSecret;

/** The connection details of the gateway's own PostgreSQL database. */
public record GatewayDatabase(String jdbcUrl, String user, ConfiguredSecret password) {}
