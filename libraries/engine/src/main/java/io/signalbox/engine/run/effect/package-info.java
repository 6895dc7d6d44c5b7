/**
 * Derives the side effects of a run from its persisted events. The run entity executes them after
 * the journal write.
 */
@NullMarked
package io.signalbox.engine.run.effect;

import org.jspecify.annotations.NullMarked;
