/**
 * MCP servers that run as child processes of the gateway and communicate over standard input and
 * output.
 */
@NullMarked
package io.signalbox.agents.tool.mcp.stdio;

import org.jspecify.annotations.NullMarked;
