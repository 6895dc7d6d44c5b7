/** Agents that message each other: how fast, how many, and what is left after nodes were killed. */
@NullMarked
package io.signalbox.bench.crews;

import org.jspecify.annotations.NullMarked;
