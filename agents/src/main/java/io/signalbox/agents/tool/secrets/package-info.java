/** Loads secret values and ensures that they appear only in outbound requests. */
@NullMarked
package io.signalbox.agents.tool.secrets;

import org.jspecify.annotations.NullMarked;
