/** Finds and masks credentials that definitions contain in plain text. */
@NullMarked
package io.signalbox.protocol.credential;

import org.jspecify.annotations.NullMarked;
