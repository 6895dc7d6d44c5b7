/** Enforcement of guardrails on calls, messages and replies. */
@NullMarked
package io.signalbox.agents.guardrail.enforcement;

import org.jspecify.annotations.NullMarked;
