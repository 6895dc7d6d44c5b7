/** Finds and masks credentials that definitions and content contain in plain text. */
@NullMarked
package io.signalbox.text.credential;

import org.jspecify.annotations.NullMarked;
