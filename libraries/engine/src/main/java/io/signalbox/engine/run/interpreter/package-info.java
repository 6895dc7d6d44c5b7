/**
 * The workflow interpreter. It takes a run's state and one input, and returns the events to persist
 * or a refusal. It performs no I/O. This package routes inputs and advances tasks. Its subpackages
 * are numbered layers, each of which uses only lower ones.
 */
@NullMarked
package io.signalbox.engine.run.interpreter;

import org.jspecify.annotations.NullMarked;
