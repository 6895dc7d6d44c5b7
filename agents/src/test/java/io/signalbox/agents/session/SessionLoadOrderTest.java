package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.RUN;
import static io.signalbox.agents.session.SessionFixtures.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.UnavailableAgentServices;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionCommand.Heeded;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.tool.InternalTools;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a slow load of a chat's actions does not change the order of a session's commands. */
class SessionLoadOrderTest {
  private static final String CALL = "m0001t001";
  private static final SessionWait WAIT = SessionFixtures.approval("a", CALL);

  private final SessionEntityHarness stand = new SessionEntityHarness();
  private final TestProbe<Heeded> caller = stand.kit.createTestProbe(Heeded.class);
  private final TestProbe<String> loads = stand.kit.createTestProbe(String.class);

  /** The next load waits for the first of these. Without one, it finds no action at once. */
  private final BlockingQueue<CompletableFuture<List<Action>>> slowLoads =
      new LinkedBlockingQueue<>();

  private final ActorRef<SessionCommand> session =
      stand.kit.spawn(
          stand.entity(
              request ->
                  request.messages().toString().contains(CALL)
                      ? SessionFixtures.text("Nothing was done.")
                      : SessionFixtures.wants(
                          SessionFixtures.call(InternalTools.ASK, "{'to':'billing'}")),
              SessionEntityHarness.SETTINGS,
              UnavailableAgentServices.except(actionLog())));

  @BeforeEach
  void holdADelegatedCall() {
    ObjectNode message = (ObjectNode) Json.tree(SessionFixtures.converse("a", "signalbox"));
    message.withArrayProperty("tools").add(Json.tree(InternalTools.find(InternalTools.ASK)));
    session.tell(Json.fromTree(message, SessionCommand.Converse.class));
    stand.run.expectMessageClass(RunCommand.RequestTool.class);
    session.tell(notice(List.of(WAIT), List.of(), 1));
    caller.awaitAssert(() -> assertThat(view().waiting()).hasSize(1));
  }

  @AfterEach
  void stop() {
    stand.close();
  }

  @ParameterizedTest(name = "the load finds a new action: {0}")
  @ValueSource(booleans = {false, true})
  void theEndOfACallDoesNotOvertakeTheNoticeOfItsWithdrawal(boolean findsAction) {
    session.tell(new SessionCommand.Withdraw(WAIT.waitId(), "user:alice", caller.getRef()));
    CompletableFuture<List<Action>> load = reportWithdrawalAndEnd();
    caller.expectNoMessage(Duration.ofMillis(200));

    load.complete(findsAction ? List.of(payment()) : List.of());
    assertThat(caller.receiveMessage().refused()).isEmpty();
    assertTurnEnds();
  }

  @Test
  void aFailedWriteOfTheActionsDoesNotBlockTheNextCommand() {
    CompletableFuture<List<Action>> load = reportWithdrawalAndEnd();
    PersistenceTestKit.create(stand.kit.system()).failNextPersisted("session|" + SESSION.text());

    load.complete(List.of(payment()));
    assertTurnEnds();
  }

  /** Returns the load for the notice, after the session has also received the end of the call. */
  private CompletableFuture<List<Action>> reportWithdrawalAndEnd() {
    var load = new CompletableFuture<List<Action>>();
    slowLoads.add(load);
    session.tell(notice(List.of(), List.of(WAIT.subject()), 2));
    loads.expectMessage("started");
    Outcome cancelled =
        SessionStepPlanner.failed("runtime", 409, "The crew was cancelled.")
            .withCode(ErrorCode.RUN_CANCELLED);
    session.tell(new SessionCommand.ToolSettled("a", CALL, cancelled));
    view();
    return load;
  }

  private void assertTurnEnds() {
    caller.awaitAssert(() -> assertThat(view().status()).isEqualTo("idle"));
  }

  private SessionView view() {
    TestProbe<SessionView> reader = stand.kit.createTestProbe(SessionView.class);
    session.tell(new SessionCommand.Get(reader.getRef()));
    return reader.receiveMessage();
  }

  private static SessionCommand notice(
      List<SessionWait> waits, List<String> withdrawn, long version) {
    return new SessionCommand.Waiting("a", RUN.id(), waits, withdrawn, Map.of(), version);
  }

  @SuppressWarnings("NullAway") // A session does not read the owner of an action.
  private static Action payment() {
    return new Action(
        "crew",
        3,
        "refund",
        "billing",
        null,
        RUN.id(),
        CallState.SUCCEEDED,
        false,
        SessionFixtures.NOW,
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private ActionLog actionLog() {
    return (ActionLog)
        Proxy.newProxyInstance(
            ActionLog.class.getClassLoader(),
            new Class<?>[] {ActionLog.class},
            (_, method, _) ->
                switch (method.getName()) {
                  case "ofConversation" -> loadActions();
                  case "withDetails" ->
                      List.of(
                          new Action.Details(
                              payment(),
                              Json.object(),
                              Optional.empty(),
                              Optional.empty(),
                              false,
                              false,
                              List.of()));
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }

  private List<Action> loadActions() {
    CompletableFuture<List<Action>> slow = slowLoads.poll();
    if (slow == null) {
      return List.of();
    }
    loads.getRef().tell("started");
    return slow.join();
  }
}
