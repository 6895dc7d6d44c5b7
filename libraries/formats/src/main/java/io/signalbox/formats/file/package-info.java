/** The files inside tool results and A2A messages. */
@NullMarked
package io.signalbox.formats.file;

import org.jspecify.annotations.NullMarked;
