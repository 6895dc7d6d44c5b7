/**
 * The storage format of event batches: one JSON text per row, linked by hashes and stored under a
 * logical name.
 */
@NullMarked
package io.signalbox.protocol.journal;

import org.jspecify.annotations.NullMarked;
