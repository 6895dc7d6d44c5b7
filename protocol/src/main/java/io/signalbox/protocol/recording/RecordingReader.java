package io.signalbox.protocol.recording;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.run.ReplayMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads recordings from journals and threads, as they are at this moment. It checks no permissions.
 * Methods block, and refuse content that was erased or never stored.
 */
public interface RecordingReader {
  /**
   * Reads runs with their child runs and their agents' model calls, as one recording.
   *
   * @param gatewayTools names that are known to belong to the gateway's tools
   */
  Recording readRuns(List<RunId> runs, Set<String> gatewayTools);

  /** Finds the sessions that already had a history when this run or a child run first used them. */
  List<ReplayMode.History> findHistories(RunId run);

  /** Reads the model calls of the thread with this id. All of its tool calls count as local. */
  Recording readThread(String tenant, String thread);

  /**
   * Reads the messages of a session with all the work that they caused, and the history that came
   * before them. Messages that a rewind has discarded are left out.
   */
  SessionRecording readSession(SessionId session);

  /** Finds the session that a run uses, if the run is a direct message to an agent. */
  Optional<SessionId> findSession(RunId run);

  /**
   * Reads the messages that a run sent to a session as {@link #readSession} does, if it sent any.
   */
  Optional<SessionRecording> readMessages(RunId run, SessionId session);
}
