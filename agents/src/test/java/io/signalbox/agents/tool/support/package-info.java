/** Tests of what hands have in common. */
@NullMarked
package io.signalbox.agents.tool.support;

import org.jspecify.annotations.NullMarked;
