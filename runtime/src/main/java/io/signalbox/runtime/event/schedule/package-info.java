/** Starts workflows on a schedule: {@code cron}, {@code every} and {@code after}. */
@NullMarked
package io.signalbox.runtime.event.schedule;

import org.jspecify.annotations.NullMarked;
