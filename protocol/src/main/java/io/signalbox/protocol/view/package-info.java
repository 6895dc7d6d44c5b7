/** Queries for lists and searches that are derived from the journal. */
@NullMarked
package io.signalbox.protocol.view;

import org.jspecify.annotations.NullMarked;
