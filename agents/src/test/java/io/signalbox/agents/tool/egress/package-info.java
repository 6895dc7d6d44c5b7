@NullMarked
package io.signalbox.agents.tool.egress;

import org.jspecify.annotations.NullMarked;
