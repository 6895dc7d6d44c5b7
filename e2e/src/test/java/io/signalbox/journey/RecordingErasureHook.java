package io.signalbox.journey;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.runtime.erasure.ErasureHook;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The hook of a test's extension. It has one item for each label, and fails on the label "broken".
 */
final class RecordingErasureHook implements ErasureHook {
  private final List<String> runs = new CopyOnWriteArrayList<>();

  List<String> runs() {
    return List.copyOf(runs);
  }

  @Override
  public void eraseRun(Connection connection, RunId run) {
    runs.add(run.id());
  }

  @Override
  public List<String> erase(Connection connection, ErasureRequest request) throws SQLException {
    if (request.labels().containsKey("broken")) {
      throw new SQLException("The table is missing.");
    }
    return List.copyOf(request.labels().values());
  }
}
