/** Publishes the DSL's lifecycle events from the journal to the configured sinks. */
@NullMarked
package io.signalbox.runtime.event.lifecycle;

import org.jspecify.annotations.NullMarked;
