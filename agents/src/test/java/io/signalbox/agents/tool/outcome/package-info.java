@NullMarked
package io.signalbox.agents.tool.outcome;

import org.jspecify.annotations.NullMarked;
