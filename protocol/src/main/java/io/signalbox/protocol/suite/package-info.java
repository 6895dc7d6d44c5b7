/** Suites of recorded work, their evaluations, and drafts of agents and crews. */
@NullMarked
package io.signalbox.protocol.suite;

import org.jspecify.annotations.NullMarked;
