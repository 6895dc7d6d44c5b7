/**
 * Calls of models that runs make by themselves: for workflows, jobs and callers of the
 * OpenAI-compatible API.
 */
@NullMarked
package io.signalbox.agents.door;

import org.jspecify.annotations.NullMarked;
