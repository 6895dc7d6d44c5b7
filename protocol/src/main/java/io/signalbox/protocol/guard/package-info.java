/** Guardrail configuration and findings. Findings never contain the inspected content. */
@NullMarked
package io.signalbox.protocol.guard;

import org.jspecify.annotations.NullMarked;
