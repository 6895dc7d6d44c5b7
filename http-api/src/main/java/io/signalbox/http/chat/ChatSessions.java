package io.signalbox.http.chat;

import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;

/**
 * Opens a caller's chats. The messages of one chat enter it in the order in which this node got
 * them.
 */
public final class ChatSessions {
  final SessionFeed.Sources sources;
  final RunStarter starter;
  private final LongLivedConnectionLimiter limiter;
  private final Duration maxWait;
  private final Map<List<Object>, CompletableFuture<Void>> lastDeliveries =
      new ConcurrentHashMap<>();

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
    var _ = Blocking.await(target.find(sources.modules(), call));
    return new ChatSession(this, call, target.agent(), session);
  }

  /** Runs a delivery after the earlier ones of its chat, and gives it its deadline. It blocks. */
  <T> T inOrder(ApiCall call, String agent, String session, LongFunction<T> delivery) {
    long deadline = System.nanoTime() + maxWait.toNanos();
    List<Object> chat = List.of(call.tenant(), call.caller().owner(), agent, session);
    CompletableFuture<Void> done = new CompletableFuture<>();
    CompletableFuture<Void> previous = lastDeliveries.put(chat, done);
    try {
      return Blocking.join(
          limiter.withConnection(
              call.tenant(),
              () -> {
                if (previous != null) {
                  var _ = Blocking.awaitDone(previous, maxWait);
                }
                return CompletableFuture.completedStage(delivery.apply(deadline));
              }));
    } finally {
      lastDeliveries.remove(chat, done);
      done.complete(null);
    }
  }
}
