/** Whether memory finds what is asked for, fast, within its scope, and forgets. */
@NullMarked
package io.signalbox.bench.memory;

import org.jspecify.annotations.NullMarked;
