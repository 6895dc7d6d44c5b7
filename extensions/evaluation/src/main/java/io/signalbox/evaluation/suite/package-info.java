/** The routes of suites and their files, and the checks of their cases. */
@NullMarked
package io.signalbox.evaluation.suite;

import org.jspecify.annotations.NullMarked;
