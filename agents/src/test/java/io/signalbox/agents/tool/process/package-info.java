@NullMarked
package io.signalbox.agents.tool.process;

import org.jspecify.annotations.NullMarked;
