/** Tool definitions: their parameters, their risk and their handling of unknown outcomes. */
@NullMarked
package io.signalbox.protocol.tool;

import org.jspecify.annotations.NullMarked;
