/** The kinds of model provider: their settings, APIs, addresses and authentication. */
@NullMarked
package io.signalbox.agents.model.provider.descriptor;

import org.jspecify.annotations.NullMarked;
