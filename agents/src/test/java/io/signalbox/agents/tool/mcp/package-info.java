@NullMarked
package io.signalbox.agents.tool.mcp;

import org.jspecify.annotations.NullMarked;
