/** The messages that Signalbox exchanges with MCP servers, and what all transports share. */
@NullMarked
package io.signalbox.agents.tool.mcp.wire;

import org.jspecify.annotations.NullMarked;
