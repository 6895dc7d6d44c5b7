/** Quota accounting for calls. Quota is reserved before a call and settled afterwards. */
@NullMarked
package io.signalbox.agents.tool.quota;

import org.jspecify.annotations.NullMarked;
