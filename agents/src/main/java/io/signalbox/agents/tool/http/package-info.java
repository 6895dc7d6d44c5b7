/** Outbound HTTP: the transport, the HTTP calls of workflows, and tools of kind http. */
@NullMarked
package io.signalbox.agents.tool.http;

import org.jspecify.annotations.NullMarked;
