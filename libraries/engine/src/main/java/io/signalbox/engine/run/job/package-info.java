/**
 * Decides whether a request to a job repeats an earlier call or is a new one (decision 28). All
 * classes only read the run's state.
 */
@NullMarked
package io.signalbox.engine.run.job;

import org.jspecify.annotations.NullMarked;
