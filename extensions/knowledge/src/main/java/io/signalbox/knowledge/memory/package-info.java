/**
 * Long-term memory. PostgreSQL stores the memories, and each node indexes the scopes that are
 * searched on it.
 */
@NullMarked
package io.signalbox.knowledge.memory;

import org.jspecify.annotations.NullMarked;
