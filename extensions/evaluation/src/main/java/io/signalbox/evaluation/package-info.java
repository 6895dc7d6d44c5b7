/** Evaluations of suites, comparisons of models, and drafts of agents and crews. */
@NullMarked
package io.signalbox.evaluation;

import org.jspecify.annotations.NullMarked;
