/** Policies for tool calls, in the form in which administrators define them. */
@NullMarked
package io.signalbox.protocol.policy;

import org.jspecify.annotations.NullMarked;
