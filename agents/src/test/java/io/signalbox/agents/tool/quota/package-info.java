/** Tests of the counting of calls. */
@NullMarked
package io.signalbox.agents.tool.quota;

import org.jspecify.annotations.NullMarked;
