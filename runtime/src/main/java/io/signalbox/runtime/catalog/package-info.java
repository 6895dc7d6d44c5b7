/** Stores deployed workflows, agents and tools, and caches their current state on each node. */
@NullMarked
package io.signalbox.runtime.catalog;

import org.jspecify.annotations.NullMarked;
