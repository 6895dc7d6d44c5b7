/** Finds the content in the requests and responses of model APIs, and writes redactions back. */
@NullMarked
package io.signalbox.agents.guardrail.content;

import org.jspecify.annotations.NullMarked;
