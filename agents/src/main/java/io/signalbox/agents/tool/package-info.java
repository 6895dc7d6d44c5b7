/** The tool executors, which make every call that reads or changes a system outside the gateway. */
@NullMarked
package io.signalbox.agents.tool;

import org.jspecify.annotations.NullMarked;
