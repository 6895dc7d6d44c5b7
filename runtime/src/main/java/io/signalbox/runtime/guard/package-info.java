/** Storage of the values behind guardrail pseudonyms. */
@NullMarked
package io.signalbox.runtime.guard;

import org.jspecify.annotations.NullMarked;
