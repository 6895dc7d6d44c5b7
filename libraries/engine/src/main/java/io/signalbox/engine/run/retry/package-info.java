/** The rules that say what happens to an earlier call when its task runs again. */
@NullMarked
package io.signalbox.engine.run.retry;

import org.jspecify.annotations.NullMarked;
