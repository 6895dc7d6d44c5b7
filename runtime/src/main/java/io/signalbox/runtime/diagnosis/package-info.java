/** Diagnoses from a run's history why it failed or what it waits for. All code is pure. */
@NullMarked
package io.signalbox.runtime.diagnosis;

import org.jspecify.annotations.NullMarked;
