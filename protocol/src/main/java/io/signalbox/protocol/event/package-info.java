/** CloudEvents and the commands of the event router. */
@NullMarked
package io.signalbox.protocol.event;

import org.jspecify.annotations.NullMarked;
