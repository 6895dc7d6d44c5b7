package io.signalbox.agents.session;

import io.signalbox.protocol.agent.SessionCommand;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the newest notice of each run for the open turns. The journal has only the versions of
 * notices that changed something. It runs on the actor's thread.
 */
final class NoticeOrder {
  private final Map<String, Map<String, Long>> versionsByTurn = new HashMap<>();

  /** Returns false if a later notice of the same run has overtaken this one. */
  boolean accept(SessionState state, SessionCommand.Waiting notice) {
    versionsByTurn.keySet().removeIf(key -> state.open(key).isEmpty());
    long newest =
        versionsByTurn
            .computeIfAbsent(notice.key(), _ -> new HashMap<>())
            .merge(notice.run(), notice.version(), Math::max);
    return notice.version() == newest;
  }
}
