/**
 * The call log (decision 37). A node's writer commits entries to a staging table, or to its spool
 * during an outage. An applier then moves them in batches to the journal and the thread tables.
 */
@NullMarked
package io.signalbox.runtime.modelcall.log;

import org.jspecify.annotations.NullMarked;
