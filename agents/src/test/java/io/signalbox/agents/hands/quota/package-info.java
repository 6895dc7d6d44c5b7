/** Tests of the counting of calls. */
@NullMarked
package io.signalbox.agents.hands.quota;

import org.jspecify.annotations.NullMarked;
