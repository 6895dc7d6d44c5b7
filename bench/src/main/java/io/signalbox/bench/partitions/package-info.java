/**
 * A fault-injection test of three nodes, their database and an external service, each with its own
 * address. Hosts are partitioned, killed, stopped and given wrong clocks. A checker then compares
 * the clients' responses with the journal and the external effects.
 */
@NullMarked
package io.signalbox.bench.partitions;

import org.jspecify.annotations.NullMarked;
