/**
 * The operations that REST routes and the MCP server share: finding, starting and awaiting runs,
 * and submitting decisions.
 */
@NullMarked
package io.signalbox.http.runs;

import org.jspecify.annotations.NullMarked;
