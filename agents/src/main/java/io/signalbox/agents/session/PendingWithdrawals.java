package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionCommand;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * The callers that wait for a run's decision on their withdrawals. One that is forgotten, at the
 * limit or in a restart, times out and can ask again. It runs on the actor's thread.
 */
final class PendingWithdrawals {
  private static final int MAX_CALLERS = 64;

  private final Deque<SessionCommand.Withdraw> requests = new ArrayDeque<>();

  void add(SessionCommand.Withdraw request) {
    if (requests.size() == MAX_CALLERS) {
      requests.removeFirst();
    }
    requests.add(request);
  }

  /** Replies to the callers whose answer follows from the journalled state. */
  void answer(SessionState state) {
    requests.removeIf(
        request -> {
          Optional<SessionCommand.Heeded> answer =
              new WaitWithdrawals(state).answer(request.waitId());
          answer.ifPresent(request.replyTo()::tell);
          return answer.isPresent();
        });
  }
}
