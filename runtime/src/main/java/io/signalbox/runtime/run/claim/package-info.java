/** Stores the record of actions: the claims of runs, and the states that follow from journals. */
@NullMarked
package io.signalbox.runtime.run.claim;

import org.jspecify.annotations.NullMarked;
