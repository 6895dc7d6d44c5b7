package io.signalbox.http.rest.ops;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.cluster.Drain;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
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
public record ClusterRoutes(ActorSystem<?> system, Duration timeout) {
  /** The timeout is short because a failing node never responds. */
  private static final Duration STATS_TIMEOUT = Duration.ofSeconds(1);

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.getAsync("/v1/cluster", this::cluster)
            .requires("cluster:read", OwnerRule.NONE)
            .inAnyNamespace(),
        HttpEndpoint.postAsync("/v1/cluster/members/{address}/drain", Urgency.URGENT, this::drain)
            .requires("admin:cluster:drain", OwnerRule.NONE));
  }

  private CompletionStage<ApiResponse> cluster(ApiCall call) {
    if (!call.caller().operator()) {
      // Shard statistics cover all tenants, so only operators see them.
      return completedStage(ApiResponse.ok(toJson(Map.of())));
    }
    return stats(RunCommand.KEY)
        .thenCombine(
            stats(SessionCommand.KEY),
            (runs, sessions) -> ApiResponse.ok(toJson(Map.of("run", runs, "session", sessions))));
  }

  /** Drains a member, given as {@code HOST:PORT} or by the full address from the member list. */
  private CompletionStage<ApiResponse> drain(ApiCall call) {
    call.requireOperator();
    String name = call.path("address");
    Address address =
        upMembers()
            .filter(it -> it.toString().equals(name) || it.hostPort().endsWith("@" + name))
            .findFirst()
            .orElseThrow(() -> ProblemException.notFound("There is no member " + name + "."));
    if (upMembers().count() == 1) {
      throw ProblemException.conflict(
          "This is the only node, so no other node could take over its work.");
    }
    return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
            system.receptionist(),
            replyTo -> Receptionist.find(Drain.KEY, replyTo),
            timeout,
            system.scheduler())
        .thenCompose(listing -> requestDrain(listing, address, call.caller().id()))
        .thenApply(_ -> ApiResponse.accepted(Json.object().put("address", address.toString())));
  }

  private Stream<Address> upMembers() {
    return StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .map(Member::address);
  }

  private CompletionStage<Done> requestDrain(
      Receptionist.Listing listing, Address address, String requestedBy) {
    Address self = Cluster.get(system).selfMember().address();
    for (ActorRef<Drain> node : listing.getServiceInstances(Drain.KEY)) {
      Address nodeAddress = node.path().address();
      if ((nodeAddress.hasGlobalScope() ? nodeAddress : self).equals(address)) {
        return AskPattern.ask(
            node, replyTo -> new Drain(requestedBy, replyTo), timeout, system.scheduler());
      }
    }
    throw ProblemException.conflict("Node " + address + " is not ready to leave yet.");
  }

  private ObjectNode toJson(Map<String, ClusterShardingStats> types) {
    CurrentClusterState state = Cluster.get(system).state();
    ObjectNode body =
        Json.object().put("self", Cluster.get(system).selfMember().address().toString());
    body.put("version", BuildInfo.VERSION);
    BuildInfo.COMMIT.ifPresent(commit -> body.put("commit", commit));
    Address leader = state.getLeader();
    if (leader != null) {
      body.put("leader", leader.toString());
    }
    ArrayNode members = body.putArray("members");
    for (Member member : state.getMembers()) {
      ObjectNode entry = members.addObject().put("address", member.address().toString());
      entry.put("status", member.status().toString().toLowerCase(Locale.ROOT));
      entry.put("reachable", !state.getUnreachable().contains(member));
      entry.put("version", member.appVersion().toString());
      // Release 0.7 also announces nine roles that have no meaning.
      Predicate<String> isCurrent = it -> it.matches("runtime|agents|api|dc-.*");
      entry.set("roles", Json.tree(member.getRoles().stream().filter(isCurrent).toList()));
    }
    ArrayNode shards = body.putArray("shards");
    new TreeMap<>(types).forEach((type, stats) -> addShardCounts(type, stats, shards));
    return body;
  }

  private static void addShardCounts(String type, ClusterShardingStats stats, ArrayNode shards) {
    for (var region : stats.getRegions().entrySet()) {
      var counts = region.getValue().getStats().values();
      ObjectNode entry = shards.addObject().put("node", region.getKey().toString());
      entry.put("type", type).put("shards", counts.size());
      entry.put("entities", counts.stream().mapToLong(n -> Long.parseLong(n.toString())).sum());
    }
  }

  private CompletionStage<ClusterShardingStats> stats(EntityTypeKey<?> key) {
    return AskPattern.<ClusterShardingQuery, ClusterShardingStats>ask(
            ClusterSharding.get(system).shardState(),
            replyTo -> new GetClusterShardingStats(key, STATS_TIMEOUT, replyTo),
            STATS_TIMEOUT.multipliedBy(2),
            system.scheduler())
        // Statistics are unavailable while the shard coordinator moves to another node, but the
        // members are still known.
        .exceptionally(_ -> new ClusterShardingStats(Map$.MODULE$.empty()));
  }
}
