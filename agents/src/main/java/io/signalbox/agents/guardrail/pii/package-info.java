/**
 * Detection of secrets and personal data (PII) in text, by format and, where available, by check
 * digits.
 */
@NullMarked
package io.signalbox.agents.guardrail.pii;

import org.jspecify.annotations.NullMarked;
