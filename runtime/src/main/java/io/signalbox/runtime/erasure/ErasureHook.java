package io.signalbox.runtime.erasure;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.ErasureRequest;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * Removes the content that an extension stores outside the journals. Both methods may block, must
 * be idempotent, and run in the transaction of their connection.
 */
public interface ErasureHook {
  /**
   * Removes the copies of a run that was erased or deleted. One node calls it shortly afterwards,
   * and again until it succeeds.
   */
  void eraseRun(Connection connection, RunId run) throws SQLException;

  /**
   * Removes the other content that a request selects, such as all that holds its value, and returns
   * the ids of the removed items. The hook must keep the content of runs under a legal hold.
   */
  List<String> erase(Connection connection, ErasureRequest request) throws SQLException;
}
