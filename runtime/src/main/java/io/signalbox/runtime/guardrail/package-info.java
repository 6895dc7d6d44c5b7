/** Storage of the values behind guardrail pseudonyms. */
@NullMarked
package io.signalbox.runtime.guardrail;

import org.jspecify.annotations.NullMarked;
