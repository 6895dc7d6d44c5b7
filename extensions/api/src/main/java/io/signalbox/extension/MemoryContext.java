package io.signalbox.extension;

import io.signalbox.agents.model.call.MemoryCallGuard;
import java.util.function.Supplier;

/**
 * The services that log and govern the outbound calls of a memory store.
 *
 * @param guard blocks until the node has started, so call it only when a call is due
 */
public record MemoryContext(Supplier<MemoryCallGuard> guard) {}
