/** The search for the threads and runs that read some poisoned content. */
@NullMarked
package io.signalbox.protocol.incident;

import org.jspecify.annotations.NullMarked;
