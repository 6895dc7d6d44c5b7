/** A run's state in the form that snapshots store. */
@NullMarked
package io.signalbox.engine.run.snapshot;

import org.jspecify.annotations.NullMarked;
