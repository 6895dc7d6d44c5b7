/**
 * The commands for regression tests: replays, suites, evaluations, drafts and model comparisons.
 */
@NullMarked
package io.signalbox.cli.regression;

import org.jspecify.annotations.NullMarked;
