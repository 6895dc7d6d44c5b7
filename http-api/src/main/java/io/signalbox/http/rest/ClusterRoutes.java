package io.signalbox.http.rest;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.cluster.Drain;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion.ClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingQuery;
import org.apache.pekko.cluster.sharding.typed.GetClusterShardingStats;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.Cluster;
import scala.collection.immutable.Map$;

/**
 * Reports the cluster as this node sees it (members, leader and shard locations) and drains nodes.
 */
final class ClusterRoutes {
  /** The timeout is short because a failing node never responds. */
  private static final Duration COUNT = Duration.ofSeconds(1);

  private final ActorSystem<?> system;
  private final Duration patience;

  ClusterRoutes(ActorSystem<?> system, Duration patience) {
    this.system = system;
    this.patience = patience;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get("/v1/cluster", this::cluster),
        Endpoint.post("/v1/cluster/members/{address}/drain", this::drain).admin());
  }

  private CompletionStage<Answer> cluster(Call call) {
    if (!call.by().operator()) {
      // Shard statistics cover all tenants, so only operators see them.
      return completedStage(Answer.ok(body(Map.of())));
    }
    return stats(RunCommand.KEY)
        .thenCombine(
            stats(SessionCommand.KEY),
            (runs, sessions) -> Answer.ok(body(Map.of("run", runs, "session", sessions))));
  }

  /** Drains a member, given as {@code HOST:PORT} or by the full address from the member list. */
  private CompletionStage<Answer> drain(Call call) {
    if (!call.by().operator()) {
      throw Problem.notOperator();
    }
    String name = call.path("address");
    Address address =
        members()
            .filter(it -> it.toString().equals(name) || it.hostPort().endsWith("@" + name))
            .findFirst()
            .orElseThrow(() -> Problem.notFound("There is no member " + name + "."));
    if (members().count() == 1) {
      throw Problem.conflict("This is the only node, so no other node could take over its work.");
    }
    return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
            system.receptionist(),
            to -> Receptionist.find(Drain.KEY, to),
            patience,
            system.scheduler())
        .thenCompose(listing -> tell(listing, address, call.by().id()))
        .thenApply(_ -> Answer.accepted(Json.object().put("address", address.toString())));
  }

  private Stream<Address> members() {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .map(Member::address);
  }

  private CompletionStage<Done> tell(Receptionist.Listing listing, Address address, String by) {
    Address self = Cluster.get(system).selfMember().address();
    for (ActorRef<Drain> node : listing.getServiceInstances(Drain.KEY)) {
      Address there = node.path().address();
      if ((there.hasGlobalScope() ? there : self).equals(address)) {
        return AskPattern.ask(node, to -> new Drain(by, to), patience, system.scheduler());
      }
    }
    throw Problem.conflict("Node " + address + " is not ready to leave yet.");
  }

  private ObjectNode body(Map<String, ClusterShardingStats> types) {
    CurrentClusterState state = Cluster.get(system).state();
    ObjectNode body =
        Json.object().put("self", Cluster.get(system).selfMember().address().toString());
    Address leader = state.getLeader();
    if (leader != null) {
      body.put("leader", leader.toString());
    }
    ArrayNode members = body.putArray("members");
    for (Member member : state.getMembers()) {
      ObjectNode line = members.addObject().put("address", member.address().toString());
      line.put("status", member.status().toString().toLowerCase(Locale.ROOT));
      line.put("reachable", !state.getUnreachable().contains(member));
      line.put("version", member.appVersion().toString());
      line.set("roles", Json.tree(member.getRoles()));
    }
    ArrayNode shards = body.putArray("shards");
    new TreeMap<>(types).forEach((type, stats) -> count(type, stats, shards));
    return body;
  }

  private static void count(String type, ClusterShardingStats stats, ArrayNode shards) {
    stats
        .getRegions()
        .forEach(
            (node, region) -> {
              ObjectNode line = shards.addObject().put("node", node.toString()).put("type", type);
              line.put("shards", region.getStats().size());
              line.put(
                  "entities",
                  region.getStats().values().stream()
                      .mapToLong(n -> Long.parseLong(n.toString()))
                      .sum());
            });
  }

  private CompletionStage<ClusterShardingStats> stats(EntityTypeKey<?> key) {
    return AskPattern.<ClusterShardingQuery, ClusterShardingStats>ask(
            ClusterSharding.get(system).shardState(),
            to -> new GetClusterShardingStats(key, COUNT, to),
            COUNT.multipliedBy(2),
            system.scheduler())
        // Statistics are unavailable while the shard coordinator moves to another node, but the
        // members are still known.
        .exceptionally(_ -> new ClusterShardingStats(Map$.MODULE$.empty()));
  }
}
