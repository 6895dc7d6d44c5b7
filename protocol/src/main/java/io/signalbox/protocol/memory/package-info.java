/** What agents remember beyond a session, and the documents they know. */
@NullMarked
package io.signalbox.protocol.memory;

import org.jspecify.annotations.NullMarked;
