package io.signalbox.http.chat;

import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Opens a caller's chats. The messages of one chat enter it in the order in which this node got
 * them.
 */
public final class ChatSessions {
  static final Duration RETRY_AFTER = Duration.ofSeconds(5);

  final SessionFeed.Sources sources;
  final RunStarter starter;
  private final LongLivedConnectionLimiter limiter;
  final Duration maxWait;
  private final Map<List<Object>, CompletableFuture<Void>> lastSenders = new ConcurrentHashMap<>();

  /**
   * Creates the node's instance.
   *
   * @param maxWait how long a sender waits for a session to accept its message
   */
  public ChatSessions(
      SessionFeed.Sources sources,
      RunStarter starter,
      LongLivedConnectionLimiter limiter,
      Duration maxWait) {
    this.sources = sources;
    this.starter = starter;
    this.limiter = limiter;
    this.maxWait = maxWait;
  }

  /**
   * Opens the caller's own session with the agent or crew in the request's path. The session need
   * not exist. It fails unless the caller may send messages there, and it blocks.
   */
  public ChatSession open(ApiCall call, String session) {
    ChatTarget target = ChatTarget.of(call);
    ResourceNames.requireValid("session", session);
    if (!target.mayMessage(call.caller().rights())) {
      throw ProblemException.notPermitted(CrewAgent.messagePermission(target.agent()));
    }
    if (call.query("owner").isPresent()) {
      throw ProblemException.invalid("A chat is the caller's own session, so it takes no owner.");
    }
    var _ = Blocking.await(target.require(sources.modules(), call));
    return new ChatSession(this, call, target.agent(), session);
  }

  /** Sends a message to a crew, and returns its run once that has ended or waits. It blocks. */
  public RunView awaitCrew(ApiCall call, String session, ChatMessage message) {
    RunId run = inOrder(call, session, it -> it.start(message).run());
    return Blocking.join(
        limiter.withConnection(
            call.tenant(),
            () -> CompletableFuture.completedStage(open(call, session).awaitCrew(run))));
  }

  /**
   * Opens a chat as {@link #open} does, in order to send to it. The work begins when that of the
   * chat's earlier requests has ended, so call this before anything that takes time. An urgent
   * request sends no message, and begins at once. It blocks.
   */
  public <T> T inOrder(ApiCall call, String session, Function<ChatSession, T> work) {
    if (Urgency.isUrgent(call.request())) {
      return work.apply(open(call, session));
    }
    List<Object> chat = List.of(call.tenant(), call.caller().owner(), ChatTarget.of(call), session);
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> previous =
        Objects.requireNonNullElseGet(
            lastSenders.put(chat, done), () -> CompletableFuture.completedFuture(null));
    try {
      return Blocking.join(
          limiter.withConnection(
              AdmissionParty.of(call.request(), call.caller()),
              () -> {
                if (!Blocking.awaitDone(previous, maxWait)) {
                  throw ProblemException.notReady(
                      "The session has not accepted an earlier message yet. Retry later.",
                      RETRY_AFTER);
                }
                return CompletableFuture.completedStage(work.apply(open(call, session)));
              }));
    } finally {
      var _ =
          previous.thenRun(
              () -> {
                lastSenders.remove(chat, done);
                done.complete(null);
              });
    }
  }
}
