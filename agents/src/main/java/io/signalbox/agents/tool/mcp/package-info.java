/**
 * The client side of the Model Context Protocol (MCP): connections to servers, tool calls and
 * health checks.
 */
@NullMarked
package io.signalbox.agents.tool.mcp;

import org.jspecify.annotations.NullMarked;
