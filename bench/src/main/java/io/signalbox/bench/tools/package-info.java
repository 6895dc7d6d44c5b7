/** {@code bench tools}: the cost of a large MCP catalog and of one call. */
@NullMarked
package io.signalbox.bench.tools;

import org.jspecify.annotations.NullMarked;
