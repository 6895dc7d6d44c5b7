/** Outbound HTTP: the transport, the HTTP calls of workflows, and tools of kind http. */
@NullMarked
package io.signalbox.agents.hands.web;

import org.jspecify.annotations.NullMarked;
