package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.thread.ThreadErasure;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists what an erasure would remove or refuse, in the lists of a real result. It only reads. */
record ErasurePreview(Connection connection, ContentKeyStore keys, ObjectNode result) {

  /** Adds a run with its descendants and the sessions that only it used. */
  void addRun(RunId run) throws SQLException {
    if (Stream.of("erased", "refused")
        .anyMatch(it -> result.path(it).findValuesAsText("run").contains(run.id()))) {
      return;
    }
    Optional<String> obstacle = RunContentEraser.findObstacle(connection, keys, run);
    if (obstacle.isEmpty()
        && Sql.exists(
            connection,
            "select 1 from run_view where tenant = ? and id = ? and ended_at is null",
            run.tenant(),
            run.id())) {
      obstacle = Optional.of("The run has not ended. Cancel it first.");
    }
    if (obstacle.isPresent()) {
      ContentEraser.refuse(result, "run", run.id(), obstacle.get());
      return;
    }
    ObjectNode entry = result.withArray("erased").addObject().put("run", run.id());
    Sql.first(
            connection,
            "select coalesce(owner, 'administrators') as owner from any_run where tenant = ? and id = ?",
            row -> row.getString("owner"),
            run.tenant(),
            run.id())
        .ifPresent(it -> entry.put("owner", it));
    RunFootprint footprint = RunFootprint.of(connection, keys, run);
    entry.set(
        "sharedSessions",
        Json.tree(footprint.namedSessions().stream().map(RunContentEraser::name).toList()));
    footprint.ownSessions().forEach(this::addSession);
    for (RunId child : footprint.children()) {
      addRun(child);
    }
  }

  void addSession(SessionId session) {
    result.withArray("erased").addObject().put("session", RunContentEraser.name(session));
  }

  /** Adds a thread with up to this many of its runs. */
  void addThread(String tenant, String name, int maxRuns) throws SQLException {
    Optional<ThreadErasure.FoundThread> thread =
        new ThreadErasure(keys, connection).find(tenant, name, maxRuns);
    if (thread.isEmpty()) {
      ContentEraser.refuse(result, "thread", name, "There is no thread " + name + ".");
      return;
    }
    result.withArray("erased").addObject().put("thread", thread.get().id());
    for (ThreadErasure.ThreadRun run : thread.get().runs()) {
      addRun(run.id());
    }
    if (thread.get().runs().size() == maxRuns) {
      result.put("more", true);
    }
  }
}
