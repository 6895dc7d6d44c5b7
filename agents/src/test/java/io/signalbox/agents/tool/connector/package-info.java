@NullMarked
package io.signalbox.agents.tool.connector;

import org.jspecify.annotations.NullMarked;
