/** The HTTP client for model providers, and the readers that split their streams into events. */
@NullMarked
package io.signalbox.agents.model.provider.transport;

import org.jspecify.annotations.NullMarked;
