package io.signalbox.runtime.storage;

import com.google.common.collect.Comparators;
import io.signalbox.protocol.NodeRole;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.BackgroundLoops.PacedRound;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Polls the database once for the whole cluster. It evaluates the queries of all {@link
 * PolledQuery} instances in one statement, and reports the results to the other nodes.
 *
 * <p>A node leaves a query out while an older node reports it. That elects the oldest node that
 * reaches the database, and replaces it when it falls silent. Two nodes can be elected for a
 * moment, so the election only saves work and never replaces a lock (decision 48). Thread-safe.
 */
public final class ClusterPoller {
  /** The longest pause between two polls, and the longest time that a report may travel. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(ClusterPoller.class);
  private static final String NAME = "signalbox-poller";

  /** A poll that waits for one locked table must not keep its locks on the others. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /**
   * Planning the statement costs ten times as much as running it, so it has a parameter and is
   * prepared. A poll that takes this long may have a plan for tables that have since grown, and
   * gets a new one. The limit is above the time that planning takes on a busy server.
   */
  private static final Duration REPLAN_AFTER = Duration.ofMillis(250);

  private final Map<String, PolledQuery> queries = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;
  private volatile BooleanSupplier isMember = () -> true;
  private boolean isFailing;
  private long plan;

  /** A message between the pollers of two nodes. */
  public sealed interface Message extends Sent {}

  /**
   * The results of one poll, by the keys of their queries.
   *
   * @param rank sorts before the ranks of the nodes that give way to the sender
   */
  public record Polled(
      String rank, ActorRef<Message> sender, Instant askedAt, Map<String, Optional<String>> values)
      implements Message {
    public Polled {
      values = Map.copyOf(values);
    }
  }

  /** Tells the elected node that the sender has written rows which a query will find. */
  public record RowsWritten(String key) implements Message {}

  public ClusterPoller(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /**
   * Adds a query to the polls. Until the poller is started, the query has no results.
   *
   * @param interval how often the caller needs a result
   * @param selects cheap queries without parameters that return at most one small value each. The
   *     result is the first value that is not null. Select the minimum of an indexed column,
   *     because {@code exists} makes PostgreSQL scan a table whose statistics are outdated.
   */
  public PolledQuery register(String name, Duration interval, String... selects) {
    var casts = Stream.of(selects).map(it -> "cast((" + it + ") as text)");
    String sql = casts.collect(Collectors.joining(", ", "coalesce(", ")"));
    // A node with another release or other settings may ask something else under the same name.
    return queries.computeIfAbsent(
        name + "#" + sql.hashCode(),
        key -> new PolledQuery(key, sql, interval, () -> isMember.getAsBoolean(), nanoTime));
  }

  /** Polls and listens until the system stops. Call it once. */
  public void start(ActorSystem<?> system, DataSource pool) {
    Cluster cluster = Cluster.get(system);
    // A node outside the cluster hears no reports, and could not reach the runs of its work.
    isMember = () -> !cluster.selfMember().status().equals(MemberStatus.removed());
    Behavior<Message> receiver =
        Behaviors.receiveMessage(it -> receive(it, rankOf(cluster.selfMember()), NodeClock.now()));
    ActorRef<Message> self = system.systemActorOf(receiver, NAME, Props.empty());
    ActorRef<Topic.Command<Message>> topic =
        system.systemActorOf(Topic.create(Message.class, NAME), NAME + "-topic", Props.empty());
    topic.tell(Topic.subscribe(self));
    PacedRound round =
        () -> {
          Instant askedAt = NodeClock.now();
          Map<String, Optional<String>> values = poll(pool);
          if (!values.isEmpty()) {
            String rank = rankOf(cluster.selfMember());
            topic.tell(Topic.publish(new Polled(rank, self, askedAt, values)));
          }
          return queries.values().stream()
              .map(PolledQuery::interval)
              .reduce(INTERVAL, Comparators::min);
        };
    new BackgroundLoops(system)
        .repeat(Duration.ZERO, INTERVAL, "Could not poll the database", round);
  }

  /** Prefers the node with the cluster's singletons, whose queries no other node has. */
  private static String rankOf(Member member) {
    boolean isPreferred =
        member.status().equals(MemberStatus.up()) && member.hasRole(NodeRole.RUNTIME.text());
    return String.format(
        Locale.ROOT, "%d %010d %s", isPreferred ? 0 : 1, member.upNumber(), member.address());
  }

  /** Evaluates the queries that no older node reports, and returns their results. */
  public Map<String, Optional<String>> poll(DataSource pool) {
    List<PolledQuery> own = queries.values().stream().filter(PolledQuery::needsPoll).toList();
    Map<String, Optional<String>> values = new HashMap<>();
    if (own.isEmpty()) {
      return values;
    }
    var asArray =
        Collectors.joining(",\n", "select unnest(array[", "]) as polled limit ? -- plan " + plan);
    String sql = Sql.PLAN_ONCE + own.stream().map(PolledQuery::sql).collect(asArray);
    long askedAt = nanoTime.getAsLong();
    try (Connection connection = pool.getConnection()) {
      List<Optional<String>> found =
          Sql.queryWithin(
              connection, TIMEOUT, sql, row -> Sql.optionalText(row, "polled"), own.size());
      for (int i = 0; i < own.size(); i++) {
        own.get(i).accept(new PolledQuery.Result(found.get(i), askedAt, Optional.empty()));
        values.put(own.get(i).key(), found.get(i));
      }
      isFailing = false;
    } catch (SQLException e) {
      LOG.atLevel(isFailing ? Level.DEBUG : Level.INFO)
          .log("The shared poll failed, so each task polls for itself: {}", e.toString());
      isFailing = true;
    }
    if (nanoTime.getAsLong() - askedAt > REPLAN_AFTER.toNanos()) {
      plan++;
    }
    return values;
  }

  Behavior<Message> receive(Message message, String ownRank, Instant now) {
    switch (message) {
      case RowsWritten(String key) -> find(key).ifPresent(PolledQuery::expectRows);
      case Polled(var rank, var sender, var askedAt, var values) -> {
        Duration age = Duration.between(askedAt, now).abs();
        if (rank.compareTo(ownRank) < 0 && age.compareTo(INTERVAL) < 0) {
          long nanos = nanoTime.getAsLong() - age.toNanos();
          values.forEach(
              (key, value) -> {
                var result = new PolledQuery.Result(value, nanos, Optional.of(sender));
                find(key).ifPresent(it -> it.accept(result));
              });
        }
      }
    }
    return Behaviors.same();
  }

  private Optional<PolledQuery> find(String key) {
    return Optional.ofNullable(queries.get(key));
  }
}
