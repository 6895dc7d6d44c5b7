/** Protects calls to tools and models against dependencies that keep failing. */
@NullMarked
package io.signalbox.agents.resilience;

import org.jspecify.annotations.NullMarked;
