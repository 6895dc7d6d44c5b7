/** {@code bench conversations}: whether recorded conversations pass through a gateway unharmed. */
@NullMarked
package io.signalbox.bench.conversations;

import org.jspecify.annotations.NullMarked;
