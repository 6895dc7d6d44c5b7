/** The Model Context Protocol server. Its entry point is {@link McpEndpoints}. */
@NullMarked
package io.signalbox.http.mcp;

import org.jspecify.annotations.NullMarked;
