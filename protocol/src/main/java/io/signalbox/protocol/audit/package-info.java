/** The entries, events and queries of the audit trail. */
@NullMarked
package io.signalbox.protocol.audit;

import org.jspecify.annotations.NullMarked;
