/** Tests of the parts of sql tools. */
@NullMarked
package io.signalbox.agents.tool.sql;

import org.jspecify.annotations.NullMarked;
