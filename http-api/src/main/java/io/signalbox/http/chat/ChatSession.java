package io.signalbox.http.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.http.runs.WaitAnswerService;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A caller's own session with an agent or a crew, as a chat protocol uses it. Its events and errors
 * are already reduced to the end user's view if the caller holds a browser token. It serves one
 * request, and its methods block and throw {@link ProblemException}.
 */
public final class ChatSession {

  private static final Duration CREW_POLL_INTERVAL = Duration.ofMillis(200);

  private final ChatSessions chats;
  private final ApiCall call;
  private final String agent;
  private final String name;
  private final SessionFeed feed;

  ChatSession(ChatSessions chats, ApiCall call, String agent, String name) {
    this.chats = chats;
    this.call = call;
    this.agent = agent;
    this.name = name;
    this.feed = new SessionFeed(chats.sources, call, this::id, true);
  }

  /**
   * Returns once the session has the message, without waiting for the reply. A repeated {@code
   * messageId} gives the turn of the first message, which may have ended. It fails if the message
   * is refused or held before it reaches the session.
   */
  public SessionFeed.TurnStart send(ChatMessage message) {
    MessageDelivery.Result result = deliver(message, true);
    return result.turn().orElseThrow(() -> notDelivered(result.run()));
  }

  /** A message's run, and whether the message repeats one whose turn has already failed. */
  public record Started(RunId run, boolean repeatsFailure) {}

  /** Like {@link #send}, but returns the message's run even if the message is refused or held. */
  public Started start(ChatMessage message) {
    MessageDelivery.Result result = deliver(message, false);
    boolean repeatsFailure = result.isRepeated() && result.run().status() == RunStatus.FAULTED;
    return new Started(new RunId(call.tenant(), result.run().id()), repeatsFailure);
  }

  /** A message's run does not know what its crew holds, so the session's waits are added. */
  RunView awaitCrew(RunId id) {
    SessionId session = id();
    Supplier<RunView> read = () -> readWithWaits(id, session);
    return Blocking.poll(chats.maxWait, CREW_POLL_INTERVAL, read, ChatSession::hasSettled);
  }

  private static boolean hasSettled(RunView run) {
    return run.status().ended()
        || run.status() == RunStatus.SUSPENDED
        || run.waitingFor().stream().anyMatch(it -> !Set.of("run", "timer").contains(it.kind()));
  }

  private RunView readWithWaits(RunId id, SessionId session) {
    RunView run = Blocking.await(chats.sources.modules().runs().get(id));
    if (hasSettled(run)) {
      return run;
    }
    List<RunView.WaitingFor> waits = new ArrayList<>();
    for (SessionWait it : Blocking.await(chats.sources.sessions().get(session)).waiting()) {
      if (it.key().startsWith(id.id() + "-")) {
        String kind = Json.tree(it.kind()).asText();
        waits.add(new RunView.WaitingFor(kind, "", it.approvalId(), Optional.empty(), it.tool()));
      }
    }
    return waits.isEmpty() ? run : run.waitingFor(waits);
  }

  private MessageDelivery.Result deliver(ChatMessage message, boolean refusesFrozen) {
    JsonNode input = message.toInput(call, agent, name);
    if (refusesFrozen) {
      requireUnfrozen(input);
    }
    long deadline = System.nanoTime() + chats.maxWait.toNanos();
    return new MessageDelivery(chats.sources.modules(), chats.starter, call, feed, input, deadline)
        .deliver(message);
  }

  private void requireUnfrozen(JsonNode input) {
    try {
      Blocking.await(
          chats.starter.requireUnfrozen(call, RunStarter.StartRequest.builtin("ask-agent", input)));
    } catch (ProblemException e) {
      throw call.browser().isPresent() ? EndUserView.problem(e) : e;
    }
  }

  /** Returns the next events after the cursor, without waiting for any. */
  public FeedPage read(String cursor) {
    return feed.read(cursor);
  }

  /** Waits for the next events, as {@link SessionFeed#follow} does. */
  public FeedPage follow(String cursor) {
    return feed.follow(cursor);
  }

  /**
   * Returns the conversation as it stands, with rewinds, forks and erasures applied. It has every
   * open turn and every turn with an event in the journal's last {@code rows} rows, each complete.
   */
  public FeedPage history(int rows) {
    return feed.history(rows);
  }

  /** Withdraws a call that waits. It fails with 409 if it is too late. */
  public void withdraw(String waitId) {
    chats.sources.sessions().withdraw(id(), waitId, call.caller().id());
  }

  /** Gives a confirmation or the result of a client tool. Repeating an answer is harmless. */
  public void answer(String waitId, WaitAnswer answer) {
    new WaitAnswerService(
            chats.sources.modules(), chats.sources.sessions(), chats.sources.journals())
        .answer(call, id(), waitId, answer);
  }

  /** Stops the turn that is working, if there is one. */
  public void interrupt() {
    chats.sources.sessions().interrupt(id(), call.caller().id());
  }

  private SessionId id() {
    return new SessionLocator(chats.sources.journals()).findOwn(call, agent, name);
  }

  private ProblemException notDelivered(RunView run) {
    ProblemException problem =
        switch (run.status()) {
          case FAULTED, CANCELLED -> SingleTaskRunner.toProblem(run);
          case COMPLETED ->
              ProblemException.conflict(
                      "This message was answered before the session was erased. Use another messageId.")
                  .withCode(ErrorCode.CONTENT_ERASED);
          case PENDING, RUNNING, WAITING, SUSPENDED ->
              MessageDelivery.isHeld(run)
                  ? held(run)
                  : ProblemException.notReady(
                      "The session has not accepted the message yet. Send it again with the same messageId.",
                      ChatSessions.RETRY_AFTER);
        };
    return call.browser().isPresent()
        ? EndUserView.problem(problem)
        : problem.withMember("run", TextNode.valueOf(run.id()));
  }

  /** A message that is reported as refused must not arrive when a freeze or a limit ends. */
  private ProblemException held(RunView run) {
    if (run.waitingFor().stream().anyMatch(it -> it.kind().equals("approval"))) {
      return ProblemException.conflict(
              "The message waits for an approval. The session receives it if it is approved.")
          .withCode(ErrorCode.APPROVAL_PENDING);
    }
    String cause = run.waitingFor().stream().map(it -> ": " + it.what()).findFirst().orElse("");
    var runs = chats.sources.modules().runs();
    var runId = new RunId(call.tenant(), run.id());
    String reason = "The message could not be delivered at once.";
    var _ = Blocking.await(runs.cancel(runId, call.caller().id(), reason));
    String detail =
        "The message was not delivered, because a freeze or a limit holds its run" + cause;
    return ProblemException.notReady(detail, ChatSessions.RETRY_AFTER).withCode(ErrorCode.FROZEN);
  }

  /**
   * Starts the run of one message and waits until the session has journalled the message, or until
   * the run has stopped before that. Methods block.
   *
   * @param input the input of {@code ask-agent}
   * @param deadline the value of {@link System#nanoTime} at which the wait ends
   */
  private record MessageDelivery(
      ModuleClients modules,
      RunStarter starter,
      ApiCall call,
      SessionFeed feed,
      JsonNode input,
      long deadline) {
    private static final int MAX_ATTEMPTS = 10;
    private static final int RECENT_ROWS = 100;
    private static final Duration FIRST_DELAY = Duration.ofMillis(5);
    private static final Duration MAX_DELAY = Duration.ofMillis(250);

    /** The message's run, and its turn if the session has the message. */
    record Result(RunView run, Optional<SessionFeed.TurnStart> turn, boolean isRepeated) {
      Result(RunView run, Optional<SessionFeed.TurnStart> turn) {
        this(run, turn, false);
      }
    }

    Result deliver(ChatMessage message) {
      if (message.messageId().isEmpty()) {
        // With an Idempotency-Key, an earlier request may have started the run.
        RunId run = starter.newRunId(call.tenant(), call.seed(), true);
        long rows = feed.rows();
        return startUnlessKnown(run) ? await(run, rows) : awaitEarlier(run);
      }
      for (int attempt = 1; ; attempt++) {
        String suffix = message.reusesId() ? " " + message.replaces() : "";
        RunId run = runOf(message.messageId().get() + suffix, attempt);
        long rows = feed.rows();
        if (startUnlessKnown(run)) {
          return await(run, rows);
        }
        Result earlier = awaitEarlier(run);
        RunStatus status = earlier.run().status();
        // A message that the session has refused had no effect, so its ID can be used again.
        boolean wasRefused =
            earlier.turn().isEmpty()
                && (status == RunStatus.FAULTED || status == RunStatus.CANCELLED);

        if (!wasRefused || attempt == MAX_ATTEMPTS) {
          requireSameContent(message, run, earlier.run());
          return new Result(earlier.run(), earlier.turn(), true);
        }
      }
    }

    /** The name of a message that reuses an ID includes the turns that it drops. */
    private RunId runOf(String name, int attempt) {
      Owner owner = call.caller().owner();
      String endUser = owner.endUser().orElse("");
      JsonNode agent = input.path("agent");
      List<Object> seed =
          List.of(
              "message", owner.principal(), endUser, agent, input.path("session"), name, attempt);
      return new RunId(call.tenant(), RunIds.derive(Json.tree(seed).toString()));
    }

    private boolean startUnlessKnown(RunId run) {
      try {
        var request = RunStarter.StartRequest.builtin("ask-agent", input);
        var _ =
            Blocking.await(
                starter.startAs(call.withoutIdempotencySeed(), run, request, Optional.empty()));
        return true;
      } catch (RuntimeException e) {
        if (ProblemMapper.toProblem(e).errorCodeId().equals(ErrorCode.RUN_ALREADY_EXISTS.id())) {
          return false;
        }
        throw e;
      }
    }

    /** A repeated message is nearly always a recent one, so the newest rows are searched first. */
    private Result awaitEarlier(RunId id) {
      RunView run = Blocking.await(modules.runs().get(id));
      // Anyone who can start runs can choose their IDs.
      if (!OwnedNames.isSame(run.ownerOrAdministrators(), call.caller().owner())) {
        throw ProblemException.conflict(
            "This messageId or Idempotency-Key is in use. Choose another one.");
      }
      long rows = feed.rows();
      long recent = Math.max(0, rows - RECENT_ROWS);
      Optional<SessionFeed.TurnStart> turn =
          feed.findTurn(id, recent, rows).or(() -> feed.findTurn(id, 0, recent));
      return turn.isPresent() ? new Result(run, turn) : await(id, rows);
    }

    private void requireSameContent(ChatMessage message, RunId id, RunView run) {
      JsonNode stored = Blocking.await(modules.runs().loadBlobs(id, run)).input();
      if (!message.hasContentOf(stored, input, call.browser().isPresent())) {
        throw ProblemException.conflict(
            "A message with this messageId and other content was sent before. Give each message its own ID.");
      }
    }

    /** A run that holds a call can still have the status of a running one. */
    static boolean isHeld(RunView run) {
      return run.status() == RunStatus.SUSPENDED || !run.waitingFor().isEmpty();
    }

    private Result await(RunId id, long rows) {
      Duration delay = FIRST_DELAY;
      long searched = rows;
      while (true) {
        // The run is read first, because the message is in the journal before the run can go on.
        RunView run = Blocking.await(modules.runs().get(id));
        long end = feed.rows();
        Optional<SessionFeed.TurnStart> turn = feed.findTurn(id, searched, end);
        searched = end;
        if (turn.isPresent()
            || run.status().ended()
            || isHeld(run)
            || System.nanoTime() - deadline > 0) {
          return new Result(run, turn);
        }
        Blocking.pause(delay);
        delay = Collections.min(List.of(delay.multipliedBy(2), MAX_DELAY));
      }
    }
  }
}
