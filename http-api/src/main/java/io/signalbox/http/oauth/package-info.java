/** The OAuth authorization server at which MCP clients sign in. */
@NullMarked
package io.signalbox.http.oauth;

import org.jspecify.annotations.NullMarked;
