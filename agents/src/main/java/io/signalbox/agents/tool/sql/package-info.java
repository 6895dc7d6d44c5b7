/** Tools of kind sql, which run one read-only query with bound parameters. */
@NullMarked
package io.signalbox.agents.tool.sql;

import org.jspecify.annotations.NullMarked;
