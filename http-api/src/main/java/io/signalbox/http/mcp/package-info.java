/** The Model Context Protocol server. Its entry point is {@link McpFront}. */
@NullMarked
package io.signalbox.http.mcp;

import org.jspecify.annotations.NullMarked;
