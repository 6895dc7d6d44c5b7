/** Unpacks, starts, adopts, supervises and stops the embedded PostgreSQL server. */
@NullMarked
package io.signalbox.boot.postgres;

import org.jspecify.annotations.NullMarked;
