package io.signalbox.boot.views;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.view.ViewQuery;
import io.signalbox.protocol.view.ViewQuery.ListRuns;
import io.signalbox.protocol.view.ViewQuery.Reply;
import io.signalbox.protocol.view.ViewQuery.RunRow;
import io.signalbox.runtime.audit.AuditSettings;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.JournalReader;
import io.signalbox.runtime.view.ViewActor;
import io.signalbox.runtime.view.ViewSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** Runs the view actors on one database and sends them the queries of a test. */
final class ViewsHarness implements AutoCloseable {
  static final ViewSettings SETTINGS = settings("");

  private final ActorTestKit kit;
  private final Database database;
  private final ActorRef<ViewQuery> actor;

  ViewsHarness(Database database) {
    this(database, ConfigFactory.empty());
  }

  ViewsHarness(Database database, Config config) {
    this.kit =
        ActorTestKit.create(
            ConfigFactory.parseString("pekko.loglevel=WARNING").withFallback(config));
    this.database = database;
    this.actor = kit.spawn(ViewActor.create(database, SETTINGS));
  }

  /** The reference settings, some of them otherwise. */
  static ViewSettings settings(String otherwise) {
    return ViewSettings.from(
        ConfigFactory.parseString(otherwise)
            .withFallback(ConfigFactory.load().getConfig("signalbox.runtime.views")));
  }

  ActorTestKit kit() {
    return kit;
  }

  ActorRef<JournalReader.Command> reader() {
    return reader(database, SETTINGS);
  }

  ActorRef<JournalReader.Command> reader(Database by, ViewSettings settings) {
    CheckpointSigner ledger = new CheckpointSigner(audit(), InstantSource.system());
    return kit.spawn(JournalReader.create(by, settings, ledger, _ -> {}));
  }

  static AuditSettings audit() {
    try {
      Path key = Files.createTempDirectory("signalbox-key").resolve("audit.key");
      return AuditSettings.from(
          ConfigFactory.parseMap(Map.of("key-file", key.toString()))
              .withFallback(ConfigFactory.load().getConfig("signalbox.runtime.audit")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Reply ask(Function<ActorRef<Reply>, ViewQuery> query) {
    TestProbe<Reply> probe = kit.createTestProbe();
    actor.tell(query.apply(probe.ref()));
    return probe.receiveMessage(Duration.ofSeconds(20));
  }

  long behind() {
    return ask(ViewQuery.GetLag::new) instanceof Reply.Backlog it ? it.rows() : -1;
  }

  /** Everything that the test wrote is in the views. */
  void caughtUp() {
    TestProbe<Reply> probe = kit.createTestProbe();
    probe.awaitAssert(
        Duration.ofSeconds(30),
        Duration.ofMillis(20),
        () -> {
          if (behind() != 0) {
            throw new AssertionError("the views are behind");
          }
          return 0;
        });
  }

  List<String> ids(String tenant) {
    return list(tenant, 500, Optional.empty()).items().stream().map(RunRow::id).sorted().toList();
  }

  Reply.Runs list(String tenant, int limit, Optional<String> cursor) {
    return (Reply.Runs) ask(replyTo -> all(tenant, limit, cursor, replyTo));
  }

  static ListRuns all(String tenant, int limit, Optional<String> cursor, ActorRef<Reply> replyTo) {
    return new ListRuns(
        tenant,
        Visibility.ALL,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        false,
        true,
        limit,
        cursor,
        replyTo);
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
