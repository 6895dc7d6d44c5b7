/** Derives the searchable entries of the audit log from events, and stores them. */
@NullMarked
package io.signalbox.runtime.audit.entry;

import org.jspecify.annotations.NullMarked;
