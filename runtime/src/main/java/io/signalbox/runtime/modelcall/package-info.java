/**
 * Records the model calls of clients and agents. Its subpackages make calls without a run, log
 * them, store their content and analyse it.
 */
@NullMarked
package io.signalbox.runtime.modelcall;

import org.jspecify.annotations.NullMarked;
