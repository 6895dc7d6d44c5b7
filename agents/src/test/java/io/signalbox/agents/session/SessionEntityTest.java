package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.SESSION;
import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.scripted;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.JournalDeletion;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.ResidentSessionOwners;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.testing.TestTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.Passivate;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionEntityTest {
  private static final String READS_A_DIFF =
      "[{'tool':'github.get-diff','arguments':{'number':'{{data.number}}'}},{'reply':'all fine'}]";
  private final SessionEntityHarness stand = new SessionEntityHarness();
  private final TestProbe<RunCommand> run = stand.run;

  @AfterEach
  void stop() {
    stand.close();
  }

  @Test
  void aMessageGoesThroughModelToolAndModelToItsReply() {
    var session = stand.session();
    session.runCommand(converse("k1", scripted(READS_A_DIFF)));
    var wanted = run.expectMessageClass(RunCommand.RequestTool.class);
    assertThat(wanted.session()).isEqualTo(SESSION);
    assertThat(wanted.tool()).isEqualTo("github.get-diff");
    assertThat(wanted.arguments().path("number").asInt()).isEqualTo(7);
    session.runCommand(
        new SessionCommand.ToolSettled("k1", wanted.callId(), done("{'diff':'+x'}")));
    var performed = run.expectMessageClass(RunCommand.Performed.class);
    assertThat(performed.key()).isEqualTo("k1");
    var reply = (Outcome.Succeeded) performed.outcome();
    assertThat(reply.result().path("message").asText()).isEqualTo("all fine");
    assertThat(reply.result().path("metadata").path("scripted").asBoolean()).isTrue();
    SessionView view = session.<SessionView>runCommand(SessionCommand.Get::new).reply();
    assertThat(view.status()).isEqualTo("idle");
    assertThat(view.transcript()).hasSize(4);
  }

  @Test
  void aSessionListsItsOwnerOnlyUntilItIsDeleted() {
    var owners = ResidentSessionOwners.of(stand.kit.system());
    var session = stand.session(_ -> SessionFixtures.text("Hi."), SessionEntityHarness.SETTINGS);
    session.<SessionView>runCommand(SessionCommand.Get::new);
    assertThat(owners.find(SESSION)).isEmpty();

    session.runCommand(converse("k1", "shop"));
    stand.outcome();
    assertThat(owners.find(SESSION).map(Owner::principal)).contains("user:alice");

    var reusable = Optional.of(JournalDeletion.REUSABLE);
    session.<SessionCommand.Erased>runCommand(
        it -> new SessionCommand.Erase("user:alice", "", reusable, Optional.empty(), it));
    assertThat(owners.find(SESSION)).isEmpty();
    session.restart();
    session.<SessionView>runCommand(SessionCommand.Get::new);
    assertThat(owners.find(SESSION)).isEmpty();
  }

  /** The encoded form of a text is found by the text's identity. */
  @Test
  void laterPromptsShareTheTextsOfTheInstructionsAndOfFinishedTurns() {
    var session = stand.session(_ -> SessionFixtures.text("Hi."), SessionEntityHarness.SETTINGS);
    var agent = SessionFixtures.agent();
    for (String key : List.of("k1", "k2", "k3")) {
      session.runCommand(converse(key, agent));
      stand.outcome();
    }
    List<ModelRequest> requests = List.copyOf(stand.asked);

    assertThat(requests.get(2).system()).isSameAs(requests.get(0).system());
    assertThat(requests.get(2).messages().get(1).text())
        .isEqualTo("Hi.")
        .isSameAs(requests.get(1).messages().get(1).text());
  }

  @Test
  void instructionsWithASessionsDataAreNotSharedWithOtherMessages() {
    var session = stand.session(_ -> SessionFixtures.text("Hi."), SessionEntityHarness.SETTINGS);
    var first = converse("k1", SessionFixtures.agent().withInstructions("Read {{data.number}}."));
    var second = converse("k2", first.agent());
    session.runCommand(first);
    stand.outcome();
    session.runCommand(
        second.withCheckedContent("Again", SessionFixtures.json("{'number':8}"), Optional.empty()));
    stand.outcome();

    assertThat(stand.asked.remove().system()).contains("Read 7.");
    assertThat(stand.asked.remove().system()).contains("Read 8.");
  }

  @Test
  void aLaterMessageRefersToAnEarlierDefinition() {
    var session = stand.session();
    List<SessionEventBatch> rows = new ArrayList<>();
    while (rows.size() < 2) {
      var message = converse("k" + rows.size(), scripted("[{'reply':'hi'}]"));
      rows.add(session.runCommand(message).events().getFirst().batch());
      stand.outcome();
    }
    assertThat(rows).map(it -> it.findDefinition().isPresent()).containsExactly(true, false);
    assertThat(rows).map(it -> it.definedIn().orElse(0L)).containsExactly(1L, 1L);

    session.runCommand(converse("open", scripted(READS_A_DIFF)));
    run.expectMessageClass(RunCommand.RequestTool.class);
    var recovered = session.restart().state().open().getFirst().received();
    assertThat(recovered.agent().instructions()).isEqualTo("Be brief.");
    assertThat(recovered.tools()).containsExactly(SessionFixtures.DIFF);
  }

  @Test
  void aReaderIsToldOfANewRowAndOfNothingElse() {
    var session = stand.session();
    TestProbe<Done> reader = stand.kit.createTestProbe();
    String seen =
        session.<SessionCommand.Live>runCommand(SessionCommand.Listen::new).reply().version();
    var request = new SessionCommand.AwaitNews(seen, Duration.ofHours(1), reader.getRef());

    session.runCommand(request);
    session.<SessionView>runCommand(SessionCommand.Get::new);
    reader.expectNoMessage(Duration.ZERO);
    session.runCommand(converse("k1", scripted("[{'reply':'hi'}]")));
    reader.receiveMessage();
    stand.outcome();
    reader.expectNoMessage(Duration.ZERO);

    // A reader that has missed the news does not wait.
    session.runCommand(request);
    reader.receiveMessage();
  }

  @Test
  void aReaderIsToldWhenTheStreamedOutputChanges() throws InterruptedException {
    var answer = new CompletableFuture<ModelAnswer>();
    var session = stand.session(_ -> answer.join(), SessionEntityHarness.SETTINGS);
    TestProbe<Done> reader = stand.kit.createTestProbe();
    ObjectNode agent = Json.MAPPER.valueToTree(scripted("[]"));
    session.runCommand(
        converse("k1", Json.fromTree(agent.put("stream", true), AgentDefinition.class)));
    var output = stand.asked.take().live().orElseThrow();
    String seen = new SessionCommand.Live(1, "", "").version();

    session.runCommand(new SessionCommand.AwaitNews(seen, Duration.ofHours(1), reader.getRef()));
    reader.expectNoMessage(Duration.ZERO);
    output.clear();
    reader.receiveMessage();
    answer.complete(SessionFixtures.text("hi"));
  }

  @Test
  void aReadersWaitEndsAtItsLimitAndWhenTheSessionStops() {
    var session = stand.session();
    TestProbe<Done> reader = stand.kit.createTestProbe();
    String seen = new SessionCommand.Live(0, "", "").version();

    session.runCommand(new SessionCommand.AwaitNews(seen, Duration.ofMillis(1), reader.getRef()));
    reader.receiveMessage();
    session.runCommand(new SessionCommand.AwaitNews(seen, Duration.ofHours(1), reader.getRef()));
    session.restart();
    reader.receiveMessage();
  }

  @Test
  void theRowsAreChainedByDigests() {
    var session = stand.session();
    session.runCommand(converse("k1", scripted("[{'reply':'hi'}]")));
    stand.outcome();
    List<Object> rows =
        session.persistenceTestKit().persistedInStorage("session|" + SESSION.text());
    assertThat(rows).hasSize(2);
    String previous = "";
    for (Object stored : rows) {
      SessionEventBatch turn = (SessionEventBatch) ((JournalRow<?>) stored).batch();
      assertThat(turn.previous()).isEqualTo(previous);
      previous = ((JournalRow<?>) stored).digest();
    }
    assertThat(session.getState().digest()).isEqualTo(previous);
  }

  @Test
  void recoveryInTheMiddleOfAToolCallContinues() {
    var session = stand.session();
    session.runCommand(converse("k1", scripted(READS_A_DIFF)));
    var wanted = run.expectMessageClass(RunCommand.RequestTool.class);
    session.restart();
    assertThat(run.expectMessageClass(RunCommand.RequestTool.class)).isEqualTo(wanted);
    session.runCommand(new SessionCommand.ToolSettled("k1", wanted.callId(), done("{}")));
    assertThat(stand.outcome()).isInstanceOf(Outcome.Succeeded.class);
    assertThat(stand.asked).hasSize(2);
  }

  @Test
  void recoveryInTheMiddleOfAModelCallAsksAgain() throws InterruptedException {
    AtomicInteger calls = new AtomicInteger();
    CountDownLatch under = new CountDownLatch(1);
    BlockingQueue<ModelAnswer> late = new LinkedBlockingQueue<>();
    var session =
        stand.session(
            _ -> {
              try {
                int call = calls.incrementAndGet();
                under.countDown();
                return call == 1 ? late.take() : SessionFixtures.text("second");
              } catch (InterruptedException e) {
                return new ModelAnswer.Failed(500, "interrupted");
              }
            },
            SessionEntityHarness.SETTINGS);
    session.runCommand(converse("k1", agent()));
    assertThat(under.await(TestTime.scale(30), TimeUnit.SECONDS)).isTrue();
    session.restart();
    var reply = (Outcome.Succeeded) stand.outcome();
    assertThat(reply.result().path("message").asText()).isEqualTo("second");
    run.expectNoMessage(Duration.ofMillis(50));
  }

  @Test
  void aFailedWriteIsSurvivedAndTheMessageSentAgainGoesThrough() {
    var behavior = stand.entity(_ -> SessionFixtures.text("hi"), SessionEntityHarness.SETTINGS);
    var journal = PersistenceTestKit.create(stand.kit.system());
    journal.failNextPersisted("session|" + SESSION.text());
    var session = stand.kit.spawn(behavior);
    session.tell(converse("k1", agent()));
    session.tell(converse("k1", agent()));
    assertThat(stand.outcome()).isInstanceOf(Outcome.Succeeded.class);
  }

  @Test
  void aSessionThatStopsStopsItsModelCall() throws InterruptedException {
    BlockingQueue<String> interrupted = new LinkedBlockingQueue<>();
    CountDownLatch begun = new CountDownLatch(1);
    var session =
        stand.kit.spawn(
            stand.entity(
                _ -> {
                  begun.countDown();
                  try {
                    return new LinkedBlockingQueue<ModelAnswer>().take();
                  } catch (InterruptedException e) {
                    interrupted.add("yes");
                    return new ModelAnswer.Failed(500, "interrupted");
                  }
                },
                SessionEntityHarness.SETTINGS));
    session.tell(converse("k9", agent()));
    begun.await();
    stand.kit.stop(session);
    assertThat(interrupted.poll(5, TimeUnit.SECONDS)).isEqualTo("yes");
  }

  @Test
  void aModelCallThatWasLostIsJournalledEvenIfItsTurnEndsFirst() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    var behavior =
        stand.entity(
            _ -> {
              begun.countDown();
              try {
                return new LinkedBlockingQueue<ModelAnswer>().take();
              } catch (InterruptedException e) {
                return new ModelAnswer.Failed(500, "interrupted");
              }
            },
            SessionEntityHarness.SETTINGS);
    var journal = PersistenceTestKit.create(stand.kit.system());
    var first = stand.kit.spawn(behavior);
    first.tell(converse("k1", agent()));
    begun.await();
    stand.kit.stop(first);

    var second = stand.kit.spawn(behavior);
    second.tell(new SessionCommand.Abandon("k1"));
    var views = stand.kit.<SessionView>createTestProbe();
    second.tell(new SessionCommand.Get(views.ref()));
    views.receiveMessage(Duration.ofSeconds(30));

    assertThat(journal.persistedInStorage("session|" + SESSION.text()))
        .map(it -> (SessionEventBatch) ((JournalRow<?>) it).batch())
        .flatMap(SessionEventBatch::facts)
        .containsSubsequence(
            new SessionEvent.ModelAsked("k1", 1, Optional.empty(), true),
            new SessionEvent.Abandoned("k1"));
  }

  @Test
  void aRepeatedKeyIsProcessedOnceAndGetsTheSameReply() {
    var session = stand.session();
    var message = converse("k1", scripted("[{'reply':'hi'}]"));
    session.runCommand(message);
    Outcome first = stand.outcome();
    assertThat(session.runCommand(message).hasNoEvents()).isTrue();
    assertThat(stand.outcome()).isEqualTo(first);
    session.restart();
    session.runCommand(message);
    assertThat(stand.outcome()).isEqualTo(first);
    assertThat(stand.asked).hasSize(1);
  }

  @Test
  void aRefusedToolIsReportedToTheModel() throws InterruptedException {
    var session = stand.session();
    session.runCommand(converse("k1", scripted(READS_A_DIFF)));
    var wanted = run.expectMessageClass(RunCommand.RequestTool.class);
    var refused = new Outcome.Failed("authorization", 403, "not granted", Optional.empty());
    session.runCommand(new SessionCommand.ToolSettled("k1", wanted.callId(), refused));
    stand.outcome();
    stand.asked.take();
    var line = (PromptMessage.Tool) stand.asked.take().messages().getLast();
    assertThat(line.failed()).isTrue();
    assertThat(line.text()).contains("not granted");
  }

  @Test
  void aWakeRepeatsWhatIsInFlightUnlessItIsStale() {
    var session = stand.session();
    session.runCommand(converse("k1", scripted(READS_A_DIFF)));
    var wanted = run.expectMessageClass(RunCommand.RequestTool.class);
    session.runCommand(new SessionCommand.Wake(1));
    run.expectNoMessage(Duration.ofMillis(50));
    session.runCommand(new SessionCommand.Wake(2));
    assertThat(run.expectMessageClass(RunCommand.RequestTool.class)).isEqualTo(wanted);
  }

  @Test
  void anIdleSessionRequestsPassivation() {
    var brief =
        new SessionSettings(
            1,
            Duration.ofMillis(20),
            Duration.ofSeconds(20),
            0,
            Duration.ofMillis(1),
            Duration.ofMillis(1));
    stand.session(_ -> SessionFixtures.text("hi"), brief);
    assertThat(stand.shard.receiveMessage()).isInstanceOf(Passivate.class);
  }

  @Test
  void anAbandonedMessageEndsAfterItsModelCallAndIsNotAnswered() throws InterruptedException {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    Semaphore mayEnd = new Semaphore(0);
    var behavior =
        stand.entity(
            _ -> {
              begun.countDown();
              try {
                return new LinkedBlockingQueue<ModelAnswer>().take();
              } catch (InterruptedException e) {
                interrupted.countDown();
                mayEnd.acquireUninterruptibly();
                return new ModelAnswer.Failed(500, "interrupted");
              }
            },
            SessionEntityHarness.SETTINGS);
    var journal = PersistenceTestKit.create(stand.kit.system());
    Supplier<List<SessionEvent>> events =
        () ->
            journal.persistedInStorage("session|" + SESSION.text()).stream()
                .flatMap(it -> ((SessionEventBatch) ((JournalRow<?>) it).batch()).facts().stream())
                .toList();
    var session = stand.kit.spawn(behavior);
    session.tell(converse("k1", agent()));
    begun.await();

    session.tell(new SessionCommand.Abandon("k1"));
    var views = stand.kit.<SessionView>createTestProbe();
    session.tell(new SessionCommand.Get(views.ref()));
    interrupted.await();
    assertThat(events.get()).last().isInstanceOf(SessionEvent.ModelAsked.class);

    mayEnd.release();
    views.receiveMessage(Duration.ofSeconds(30));
    assertThat(events.get())
        .endsWith(
            new SessionEvent.ModelAsked("k1", 1, Optional.empty(), false),
            new SessionEvent.Abandoned("k1"));
    run.expectNoMessage(Duration.ofMillis(50));
  }
}
