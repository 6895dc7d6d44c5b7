/** Reads the history of a run from its journal, or from the call log if it is a logged call. */
@NullMarked
package io.signalbox.runtime.run.journal;

import org.jspecify.annotations.NullMarked;
