/** Tests of the tool executors against loopback stubs that use the real wire formats. */
@NullMarked
package io.signalbox.agents.tool;

import org.jspecify.annotations.NullMarked;
