/**
 * Model calls that runs make directly, for workflows, jobs and clients of the OpenAI-compatible
 * API.
 */
@NullMarked
package io.signalbox.agents.model.call;

import org.jspecify.annotations.NullMarked;
