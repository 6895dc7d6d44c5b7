/**
 * Jobs against generated histories of agents, with the real interpreter and transcript analysis.
 */
@NullMarked
package io.signalbox.boot.job;

import org.jspecify.annotations.NullMarked;
