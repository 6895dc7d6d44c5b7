/** Replays past tool calls against other policies. */
@NullMarked
package io.signalbox.runtime.catalog.policyreplay;

import org.jspecify.annotations.NullMarked;
