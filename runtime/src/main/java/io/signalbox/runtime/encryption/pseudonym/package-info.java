/** Storage of the values behind guardrail pseudonyms. */
@NullMarked
package io.signalbox.runtime.encryption.pseudonym;

import org.jspecify.annotations.NullMarked;
