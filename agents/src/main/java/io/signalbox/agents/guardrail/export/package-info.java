/** Pseudonyms for the documents that leave the gateway, such as exported suites. */
@NullMarked
package io.signalbox.agents.guardrail.export;

import org.jspecify.annotations.NullMarked;
