/** Guardrail configuration and findings. Findings never contain the inspected content. */
@NullMarked
package io.signalbox.protocol.guardrail;

import org.jspecify.annotations.NullMarked;
