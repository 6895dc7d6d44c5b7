/** The steps that every model call takes, whoever makes it, with its metrics and its span. */
@NullMarked
package io.signalbox.agents.model.pipeline;

import org.jspecify.annotations.NullMarked;
