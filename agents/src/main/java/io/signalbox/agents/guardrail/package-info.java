/**
 * Guardrail evaluation: detectors that inspect content, verdicts and redaction. The package
 * contains no actors.
 */
@NullMarked
package io.signalbox.agents.guardrail;

import org.jspecify.annotations.NullMarked;
