/** The interface through which a model call has an outside agent's transcript analysed. */
@NullMarked
package io.signalbox.protocol.transcript;

import org.jspecify.annotations.NullMarked;
