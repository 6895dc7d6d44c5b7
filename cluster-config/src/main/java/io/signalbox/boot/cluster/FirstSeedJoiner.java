package io.signalbox.boot.cluster;

import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the first seed to its cluster. Pekko lets that node found a cluster whenever the others are
 * slow to answer. Here it may do so only if the database shows that none of them is in a cluster.
 *
 * @param seeds all seeds, beginning with this node
 */
record FirstSeedJoiner(List<Address> seeds, NodeRegistry.ConnectionSource database) {
  private static final Logger log = LoggerFactory.getLogger(FirstSeedJoiner.class);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The states for a missing table, column or function, before the first migrations. */
  private static final Set<String> NO_REGISTRY = Set.of("42P01", "42703", "42883");

  // If no seed has worked on this database, its nodes are strangers, and the registry refuses us.
  private static final String SELECT_WORKING =
      """
      select distinct address from cluster_node
      where joined and address <> ? and seen_at > now() - interval '15 s' and node_holds(id)
        and exists (select 1 from cluster_node where admitted and address = any (?))
      order by address
      """;

  /** Blocks until the node is a member or has stopped. */
  void join(ActorSystem<?> system) {
    Future<?> stopped = system.getWhenTerminated().toCompletableFuture();
    List<Address> asked = List.of();
    do {
      List<Address> contacts = findContacts();
      if (!contacts.equals(asked)) {
        log.info("This node looks for its cluster at {}.", contacts);
        Cluster.get(system).manager().tell(new JoinSeedNodes(contacts));
        asked = contacts;
      }
    } while (!Blocking.awaitDone(stopped, POLL_INTERVAL)
        && ClusterFormation.members(system).isEmpty());
  }

  /** Returns the nodes to ask. Only a list that begins with this node lets it found a cluster. */
  List<Address> findContacts() {
    try (Connection connection = database.open()) {
      List<Address> working =
          Sql.query(
              connection,
              SELECT_WORKING,
              row -> AddressFromURIString.parse(row.getString("address")),
              seeds.getFirst().toString(),
              seeds.stream().map(Address::toString).toList());
      return working.isEmpty() ? seeds : working;
    } catch (SQLException e) {
      log.debug("Could not read the working nodes.", e);
      return NO_REGISTRY.contains(String.valueOf(e.getSQLState()))
          ? seeds
          : seeds.subList(1, seeds.size());
    }
  }
}
