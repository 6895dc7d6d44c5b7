@NullMarked
package io.signalbox.agents.tool.a2a;

import org.jspecify.annotations.NullMarked;
