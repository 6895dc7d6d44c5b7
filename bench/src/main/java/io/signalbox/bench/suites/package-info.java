/** Measures how long a suite takes with recorded replies. */
@NullMarked
package io.signalbox.bench.suites;

import org.jspecify.annotations.NullMarked;
