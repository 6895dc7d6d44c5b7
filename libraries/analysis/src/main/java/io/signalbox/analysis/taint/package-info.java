/**
 * Taint analysis: pure functions that determine, for each argument of a call, which content steered
 * it.
 */
@NullMarked
package io.signalbox.analysis.taint;

import org.jspecify.annotations.NullMarked;
