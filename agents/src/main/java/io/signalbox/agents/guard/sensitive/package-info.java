/**
 * Detection of secrets and personal data (PII) in text, by format and, where available, by check
 * digits.
 */
@NullMarked
package io.signalbox.agents.guard.sensitive;

import org.jspecify.annotations.NullMarked;
