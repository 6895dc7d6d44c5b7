package io.signalbox.boot.catalog;

import static io.signalbox.boot.catalog.CatalogHarness.TIMEOUT;
import static io.signalbox.boot.catalog.CatalogHarness.agent;
import static io.signalbox.boot.catalog.CatalogHarness.now;
import static io.signalbox.boot.catalog.CatalogHarness.refusal;
import static io.signalbox.boot.catalog.CatalogHarness.tool;
import static io.signalbox.boot.catalog.CatalogHarness.workflow;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogReply.Deleted;
import io.signalbox.protocol.catalog.CatalogReply.Found;
import io.signalbox.protocol.catalog.CatalogReply.Page;
import io.signalbox.protocol.catalog.CatalogReply.Saved;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.catalog.Catalog;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.postgresql.ds.PGSimpleDataSource;

class AgentsAndToolsTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final CatalogHarness catalog =
      CatalogHarness.open(
          KIT, TestCatalogs.open(DATABASE.database(), List.of(CatalogHarness.BUILTIN)));

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void agentsAndToolsGetANewVersionWithEachNewBody() {
    assertThat(catalog.put("t9", tool("owners", "sql", "one")).resource().version()).isEqualTo("1");
    assertThat(catalog.put("t9", tool("owners", "sql", "one")).created()).isFalse();
    assertThat(catalog.put("t9", tool("owners", "sql", "two")).resource().version()).isEqualTo("2");
    Found found = (Found) catalog.ask(to -> new CatalogCommand.Get("t9", "tool", "owners", to));
    assertThat(found.resource().body().path("description").asText()).isEqualTo("two");
    AgentDefinition agent = agent("reviewer", "scripted/review");
    assertThat(
            ((Saved)
                    catalog.ask(
                        to ->
                            new CatalogCommand.PutAgent(
                                "t9",
                                agent,
                                Json.tree(agent),
                                Permissions.ALL,
                                Optional.empty(),
                                to)))
                .resource()
                .kind())
        .isEqualTo("agent");
    Page tools =
        (Page) catalog.ask(to -> new CatalogCommand.List("t9", "tool", 1, Optional.empty(), to));
    assertThat(tools.items()).extracting(CatalogResource::name).containsExactly("owners");
    Page rest =
        (Page) catalog.ask(to -> new CatalogCommand.List("t9", "tool", 1, tools.nextCursor(), to));
    assertThat(rest.items()).extracting(CatalogResource::name).containsExactly("github.comment");
    assertThat(rest.nextCursor()).isEmpty();
    assertThat(catalog.ask(to -> new CatalogCommand.Delete("t9", "tool", "owners", to)))
        .isInstanceOf(Deleted.class);
    assertThat(catalog.put("t9", tool("owners", "sql", "one")).resource().version()).isEqualTo("3");
  }

  @Test
  void agentsAndToolsThatCannotWorkAreRefused() {
    ToolDefinition bad = tool("github.comment", "grpc", "x");
    CatalogReply reply =
        catalog.ask(
            to -> new CatalogCommand.PutTool("t10", bad, Json.tree(bad), Permissions.ALL, to));
    assertThat(((Refusal.Invalid) refusal(reply)).faults())
        .extracting(ValidationError::pointer)
        .containsExactly("/name", "/kind");
    AgentDefinition agent = agent("a b", "gpt");
    reply =
        catalog.ask(
            to ->
                new CatalogCommand.PutAgent(
                    "t10", agent, Json.tree(agent), Permissions.ALL, Optional.empty(), to));
    assertThat(((Refusal.Invalid) refusal(reply)).faults())
        .extracting(ValidationError::pointer)
        .containsExactly("/name", "/model");
  }

  @Test
  void tenantRulesApplyAtOnceLocallyAndSoonOnOtherNodes() throws Exception {
    Catalog elsewhere = TestCatalogs.open(DATABASE.database(), List.of(CatalogHarness.BUILTIN));
    KIT.spawn(elsewhere.actor());
    assertThat(elsewhere.tenantRules().current("t11").tools()).containsOnlyKeys("github.comment");
    assertThat(now(elsewhere.tenantRules().load("t11")).version()).isZero();
    catalog.put("t11", tool("owners", "sql", "one"));
    assertThat(catalog.catalog().tenantRules().current("t11").tools())
        .containsOnlyKeys("github.comment", "owners");
    TestProbe<CatalogReply> probe = KIT.createTestProbe();
    probe.awaitAssert(
        Duration.ofSeconds(5),
        () -> {
          assertThat(elsewhere.tenantRules().current("t11").tools()).containsKey("owners");
          return true;
        });
  }

  @Test
  void anUnavailableDatabaseIsReportedAsBusy() {
    ActorRef<CatalogCommand> lost =
        KIT.spawn(
            TestCatalogs.open(
                    new Database(nobodyThere(), Executors.newVirtualThreadPerTaskExecutor()),
                    List.of())
                .actor());
    TestProbe<CatalogReply> probe = KIT.createTestProbe();
    lost.tell(
        new CatalogCommand.DeployWorkflow(
            "t13",
            workflow("greet", "1.0.0", "set: {a: 1}"),
            Permissions.ALL,
            Optional.empty(),
            probe.ref()));
    assertThat(refusal(probe.receiveMessage(TIMEOUT))).isInstanceOf(Refusal.TooBusy.class);
  }

  private static DataSource nobodyThere() {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setPortNumbers(new int[] {1});
    return source;
  }
}
