package io.signalbox.boot.views;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.protocol.thread.LostCallPricer;
import io.signalbox.protocol.view.Views;
import io.signalbox.protocol.view.Views.RunRow;
import io.signalbox.runtime.audit.AuditSettings;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.view.JournalReader;
import io.signalbox.runtime.view.PostgresViews;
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
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Runs the journal reader on one database and executes the queries of a test. */
final class ViewsHarness implements AutoCloseable {
  /** Prices each output token at one millionth of a dollar. */
  static final LostCallPricer PRICER = (_, _, output) -> Optional.of(output);

  static final ViewSettings SETTINGS = settings("");

  private final ActorTestKit kit;
  private final Database database;
  private final Views views;

  ViewsHarness(Database database) {
    this(database, ConfigFactory.empty());
  }

  ViewsHarness(Database database, Config config) {
    this.kit =
        ActorTestKit.create(
            ConfigFactory.parseString("pekko.loglevel=WARNING").withFallback(config));
    this.database = database;
    this.views =
        PostgresViews.create(
                database, ContentKeyStore.of(Adapter.toClassic(kit.system())), SETTINGS)
            .withPolicy(ClientPolicy.STANDARD.withTimeout(Duration.ofSeconds(20)));
  }

  /** The reference settings, some of them otherwise. */
  static ViewSettings settings(String otherwise) {
    return SettingsBinder.bind(
        ConfigFactory.parseString(otherwise)
            // No entity writes these journals, so the reader would otherwise poll them rarely.
            .withFallback(ConfigFactory.parseString("max-poll-interval = 100 ms"))
            .withFallback(ConfigFactory.load().getConfig("signalbox.runtime.views")),
        ViewSettings.class);
  }

  ActorTestKit kit() {
    return kit;
  }

  BackgroundLoops reader() {
    return reader(database, SETTINGS);
  }

  BackgroundLoops reader(Database by, ViewSettings settings) {
    CheckpointSigner ledger = new CheckpointSigner(audit(), InstantSource.system());
    BackgroundLoops loops = new BackgroundLoops(kit.system());
    new JournalReader(kit.system(), by, settings, ledger, PRICER, _ -> {}).start(loops);
    return loops;
  }

  static AuditSettings audit() {
    try {
      Path key = Files.createTempDirectory("signalbox-key").resolve("audit.key");
      return SettingsBinder.bind(
          ConfigFactory.parseMap(Map.of("key-file", key.toString()))
              .withFallback(ConfigFactory.load().getConfig("signalbox.runtime.audit")),
          AuditSettings.class);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  <T> T ask(Function<Views, CompletionStage<T>> query) {
    return Blocking.join(query.apply(views));
  }

  Refusal refusal(Function<Views, CompletionStage<?>> query) {
    return assertThrows(RefusalException.class, () -> Blocking.join(query.apply(views))).refusal();
  }

  long behind() {
    try {
      return ask(Views::backlog).rows();
    } catch (RefusalException _) {
      return -1;
    }
  }

  /** Everything that the test wrote is in the views. */
  void caughtUp() {
    TestProbe<Object> probe = kit.createTestProbe();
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

  Views.Page<RunRow> list(String tenant, int limit, Optional<String> cursor) {
    return ask(it -> it.listRuns(all(tenant), limit, cursor));
  }

  static Views.RunFilter all(String tenant) {
    return new Views.RunFilter(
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
        Optional.empty());
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
