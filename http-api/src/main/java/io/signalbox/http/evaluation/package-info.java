/** Evaluations of suites, comparisons of models, and drafts of agents and crews. */
@NullMarked
package io.signalbox.http.evaluation;

import org.jspecify.annotations.NullMarked;
