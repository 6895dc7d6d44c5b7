/**
 * Reads PDF, HTML, mail and office formats in a child process, with the optional part "documents".
 */
@NullMarked
package io.signalbox.knowledge.format;

import org.jspecify.annotations.NullMarked;
