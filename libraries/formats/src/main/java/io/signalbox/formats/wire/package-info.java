/** The interfaces of the codecs, and the framing of streams. */
@NullMarked
package io.signalbox.formats.wire;

import org.jspecify.annotations.NullMarked;
