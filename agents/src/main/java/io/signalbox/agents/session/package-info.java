/** Agent sessions: a pure loop between the model and its tools, and the entity that journals it. */
@NullMarked
package io.signalbox.agents.session;

import org.jspecify.annotations.NullMarked;
