/** What a node knows about an outage of its database, and what model calls do during one. */
@NullMarked
package io.signalbox.protocol.outage;

import org.jspecify.annotations.NullMarked;
