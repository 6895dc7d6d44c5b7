/** Enforcement of guardrails on calls, messages and replies. */
@NullMarked
package io.signalbox.agents.guard.watch;

import org.jspecify.annotations.NullMarked;
