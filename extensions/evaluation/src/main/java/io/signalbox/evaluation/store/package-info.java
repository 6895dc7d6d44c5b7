/** Suites of recorded work, their evaluations, and drafts of agents and crews. */
@NullMarked
package io.signalbox.evaluation.store;

import org.jspecify.annotations.NullMarked;
