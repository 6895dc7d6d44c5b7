/**
 * The client side of the Model Context Protocol (MCP): connections to servers, tool calls and
 * health checks.
 */
@NullMarked
package io.signalbox.agents.hands.mcp;

import org.jspecify.annotations.NullMarked;
