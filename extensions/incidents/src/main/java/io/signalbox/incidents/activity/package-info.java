/**
 * The totals and samples of calls, the tests for a change in them, and the search for its suspect.
 */
@NullMarked
package io.signalbox.incidents.activity;

import org.jspecify.annotations.NullMarked;
