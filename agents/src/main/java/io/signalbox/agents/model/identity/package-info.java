/**
 * Obtains short-lived credentials from the cloud in which the gateway runs. Nothing here reads a
 * file or sends a request before the first call to a provider that is configured for it.
 */
@NullMarked
package io.signalbox.agents.model.identity;

import org.jspecify.annotations.NullMarked;
