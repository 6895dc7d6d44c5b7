/** The connector, a process that executes tool calls for the gateway inside a private network. */
@NullMarked
package io.signalbox.boot.connector;

import org.jspecify.annotations.NullMarked;
