package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.boot.catalog.TestCatalogs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.approval.NotificationChannel;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.notify.Notification;
import io.signalbox.protocol.notify.NotificationRequest;
import io.signalbox.protocol.notify.NotificationSender;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.event.EventRouter;
import io.signalbox.runtime.event.EventSettings;
import io.signalbox.runtime.event.schedule.ScheduleSettings;
import io.signalbox.runtime.event.schedule.WorkflowScheduler;
import io.signalbox.runtime.run.notification.ApprovalNotifier;
import io.signalbox.runtime.run.notification.NotifySettings;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.blob.BlobSettings;
import io.signalbox.runtime.storage.blob.JdbcBlobStore;
import io.signalbox.testing.TestTime;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a tenant with few due items is in the first batch, although another tenant has an
 * older backlog that exceeds a batch.
 */
class TenantFairnessTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(20));
  private static final Config CONFIG =
      ConfigFactory.parseString(
              """
              pekko.loglevel = WARNING
              pekko.actor.provider = cluster
              pekko.actor.allow-java-serialization = off
              pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
              # Schedulers are still sending when the tests end, and their messages need not be delivered.
              pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.enabled = off
              # With one shard and one thread, the runs receive commands in the order of sending.
              pekko.cluster.sharding.number-of-shards = 1
              one-thread { executor = thread-pool-executor, thread-pool-executor.fixed-pool-size = 1 }
              pekko.cluster.jmx.multi-mbeans-in-same-jvm = on
              signalbox.runtime {
                schedules { interval = 100 ms, batch = 5 }
                notifications { poll-interval = 100 ms, max-concurrent = 5 }
                events {
                  poll-interval = 100 ms, deliveries = 5, max-queued-deliveries = 10
                  delivery-timeout = 1 m, min-backoff = 1 h, max-backoff = 1 h
                }
              }
              """)
          .withFallback(ConfigFactory.load());
  private static final Config SETTINGS = CONFIG.getConfig("signalbox.runtime");
  private static final ActorTestKit KIT = ActorTestKit.create(CONFIG);
  private static final TestProbe<Told> STARTED = KIT.createTestProbe();
  private static final TestProbe<Told> DELIVERED = KIT.createTestProbe();

  /** A run of this tenant was told something. */
  private record Told(String tenant, ActorRef<RunReply> replyTo) {}

  @BeforeAll
  static void open() {
    Cluster cluster = Cluster.get(KIT.system());
    cluster.manager().tell(Join.create(cluster.selfMember().address()));
    ClusterSharding.get(KIT.system())
        .init(
            Entity.of(
                    RunCommand.KEY,
                    context -> {
                      String tenant = RunId.parse(context.getEntityId()).tenant();
                      return Behaviors.receive(RunCommand.class)
                          .onMessage(
                              RunCommand.Start.class,
                              start -> {
                                STARTED.ref().tell(new Told(tenant, start.replyTo()));
                                return Behaviors.same();
                              })
                          .onMessage(
                              RunCommand.Deliver.class,
                              deliver -> {
                                DELIVERED.ref().tell(new Told(tenant, deliver.replyTo()));
                                return Behaviors.same();
                              })
                          .build();
                    })
                .withEntityProps(DispatcherSelector.fromConfig("one-thread")));
  }

  @AfterAll
  static void close() {
    KIT.shutdownTestKit();
  }

  @BeforeEach
  void empty() throws SQLException {
    sql("truncate delivery, inbox cascade");
  }

  private static void sql(String... statements) throws SQLException {
    var _ =
        DATABASE
            .database()
            .callBlocking(
                connection -> {
                  try (Statement statement = connection.createStatement()) {
                    for (String sql : statements) {
                      statement.execute(sql);
                    }
                  }
                  return 0;
                });
  }

  /** Twenty rows of "many", an hour late, and one of "few" that has just become due. */
  private static void due(String insert) throws SQLException {
    sql(
        insert
            + " from (select 'many', n, now() - interval '1 hour' from generate_series(1, 20) n"
            + " union all select 'few', 0, now()) as due (tenant, n, at)");
  }

  private static List<String> tenants(TestProbe<Told> runs, int count) {
    return Stream.generate(() -> runs.receiveMessage(TIMEOUT).tenant()).limit(count).toList();
  }

  private static ActorRef<EventCommand> router() {
    Database database = DATABASE.database();
    return KIT.spawn(
        EventRouter.create(
            database,
            TestCatalogs.open(database, List.of()).definitions(),
            new JdbcBlobStore(
                database,
                SettingsBinder.bind(SETTINGS.getConfig("blobs"), BlobSettings.class),
                ContentKeyStore.disabled()),
            SettingsBinder.bind(SETTINGS.getConfig("events"), EventSettings.class)));
  }

  private static CloudEvent event() {
    return new CloudEvent(
        "e", "/s", "t", Optional.empty(), Instant.EPOCH, Optional.empty(), Map.of(), Json.object());
  }

  @Test
  void workflowsAreStartedFairlyAcrossTenants() throws Exception {
    due(
        "insert into schedule"
            + " (tenant, namespace, name, version, digest, kind, expression, next_at)"
            + " select tenant, 'n', 'w' || n, '1.0.0', 'd' || n, 'cron', '0 0 1 1 *', at");
    new WorkflowScheduler(
            DATABASE.database(),
            SettingsBinder.bind(SETTINGS.getConfig("schedules"), ScheduleSettings.class),
            ClusterSharding.get(KIT.system()),
            RefusalQueue.of(KIT.system()),
            CopyFreeze.of(KIT.system()))
        .start(new BackgroundLoops(KIT.system()));
    assertThat(tenants(STARTED, 5)).contains("many", "few");
  }

  @Test
  void notificationsAreSentFairlyAcrossTenants() throws Exception {
    ApprovalView approval =
        new ApprovalView(
            "a",
            "r",
            "/do/0/it",
            "open",
            "TENANT",
            Json.object(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            "user:rita",
            List.of(),
            1,
            Instant.EPOCH,
            Optional.empty(),
            List.of(),
            0,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    NotificationChannel channel =
        new NotificationChannel("hook", NotificationChannel.Kind.WEBHOOK, List.of(), Json.object());
    sql(
        "insert into approval_view (tenant, id, run, status, requested_at, body)"
            + " select tenant, 'a', 'r', 'open', now(), replace('%s', 'TENANT', tenant)::json"
                .formatted(Json.tree(approval))
            + " from unnest(array['many', 'few']) tenant",
        "insert into resource (tenant, kind, namespace, name, version, digest, body, source)"
            + " select tenant, 'channel', '', 'hook', '1', 'd', '%s', ''"
                .formatted(Json.tree(channel))
            + " from unnest(array['many', 'few']) tenant");
    due(
        "insert into notification (tenant, run, approval, channel, what, step, next_try)"
            + " select tenant, 'r', 'a', 'hook', 'asked', n, at");
    TestProbe<Notification> courier = KIT.createTestProbe();
    CompletableFuture<NotificationRequest.DeliveryResult> unanswered = new CompletableFuture<>();
    NotificationSender sender =
        notification -> {
          courier.ref().tell(notification);
          return unanswered.join();
        };
    new ApprovalNotifier(
            DATABASE.database(),
            NotifySettings.from(SETTINGS.getConfig("notifications")),
            InstantSource.system(),
            (_, details) -> details,
            sender,
            TIMEOUT)
        .start(new BackgroundLoops(KIT.system()));
    assertThat(Stream.generate(() -> courier.receiveMessage(TIMEOUT)).limit(5))
        .extracting(it -> ((NotificationRequest) it).approval().title())
        .contains("many", "few");
  }

  @Test
  void storedEventsAreTakenFairlyAcrossTenants() throws Exception {
    sql(
        "insert into inbox (tenant, source, id, type, body) select tenant, '/s', 'e', 't', '%s'"
                .formatted(Json.tree(event()))
            + " from unnest(array['many', 'few']) tenant");
    due(
        "insert into delivery (tenant, source, event_id, kind, run, target, next_try)"
            + " select tenant, '/s', 'e', 'deliver', 'r' || n, 's', at");
    ActorRef<EventCommand> router = router();
    assertThat(tenants(DELIVERED, 5)).contains("many", "few");
    KIT.stop(router);
  }

  @Test
  void queuedEventsAreDeliveredFairlyHoweverManyThereAre() {
    ActorRef<EventCommand> router = router();
    TestProbe<EventCommand.Reply> replies = KIT.createTestProbe();
    for (int i = 0; i <= 20; i++) {
      RunId run = new RunId(i == 0 ? "few" : "many", "r" + i);
      router.tell(
          new EventCommand.Subscribe(
              run,
              List.of(
                  new EventCommand.Listener(
                      "s" + i, List.of(EventFilter.MATCH_ALL), EventBacklog.NONE)),
              replies.ref()));
      replies.receiveMessage(TIMEOUT);
    }
    router.tell(new EventCommand.Publish("many", List.of(event()), replies.ref()));
    replies.receiveMessage(TIMEOUT);
    List<Told> first = Stream.generate(() -> DELIVERED.receiveMessage(TIMEOUT)).limit(5).toList();
    router.tell(new EventCommand.Publish("few", List.of(event()), replies.ref()));
    replies.receiveMessage(TIMEOUT);
    // A delivery is claimed after its publication, and the router queues it before a later reply.
    String claimed = "select 1 from delivery where tenant = 'few' and attempts > 0";
    assertThat(
            Blocking.pollUntil(
                TIMEOUT,
                Duration.ofMillis(10),
                () -> Blocking.join(DATABASE.database().call(it -> Sql.exists(it, claimed)))))
        .isTrue();
    router.tell(new EventCommand.Publish("few", List.of(event()), replies.ref()));
    replies.receiveMessage(TIMEOUT);
    first.subList(0, 2).forEach(it -> it.replyTo().tell(new RunReply.Done()));
    assertThat(tenants(DELIVERED, 2)).contains("few");
    KIT.stop(router);
  }
}
