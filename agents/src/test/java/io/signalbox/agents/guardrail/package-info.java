/** Tests of what content is looked at with. */
@NullMarked
package io.signalbox.agents.guardrail;

import org.jspecify.annotations.NullMarked;
