/**
 * The executor of the gateway's conversation and memory tools, and the embedding model that memory
 * and knowledge use.
 */
@NullMarked
package io.signalbox.agents.builtin;

import org.jspecify.annotations.NullMarked;
