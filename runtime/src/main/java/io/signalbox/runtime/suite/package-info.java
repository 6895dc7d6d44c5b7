/** The tables of suites, evaluations and drafts, and the erasure of cases. */
@NullMarked
package io.signalbox.runtime.suite;

import org.jspecify.annotations.NullMarked;
