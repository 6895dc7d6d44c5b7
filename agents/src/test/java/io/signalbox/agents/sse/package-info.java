/** Tests of the parser for server-sent events. */
@NullMarked
package io.signalbox.agents.sse;

import org.jspecify.annotations.NullMarked;
