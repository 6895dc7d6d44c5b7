/** REST routes for agents, sessions, tools, memory and knowledge. */
@NullMarked
package io.signalbox.http.rest.agent;

import org.jspecify.annotations.NullMarked;
