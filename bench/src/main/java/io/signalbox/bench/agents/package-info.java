/** A benchmark of agents' turns and messages, compared with LangGraph and DBOS. */
@NullMarked
package io.signalbox.bench.agents;

import org.jspecify.annotations.NullMarked;
