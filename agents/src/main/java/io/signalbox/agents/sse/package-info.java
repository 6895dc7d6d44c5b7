/** Parses streams of server-sent events. */
@NullMarked
package io.signalbox.agents.sse;

import org.jspecify.annotations.NullMarked;
