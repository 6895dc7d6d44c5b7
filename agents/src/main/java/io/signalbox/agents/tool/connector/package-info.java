/** The executor that reaches private networks through the connectors that run in them. */
@NullMarked
package io.signalbox.agents.tool.connector;

import org.jspecify.annotations.NullMarked;
