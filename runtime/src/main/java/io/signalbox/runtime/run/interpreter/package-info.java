/**
 * The workflow interpreter. It takes a run's state and one input, and returns the events to persist
 * or a refusal. It performs no I/O.
 */
@NullMarked
package io.signalbox.runtime.run.interpreter;

import org.jspecify.annotations.NullMarked;
