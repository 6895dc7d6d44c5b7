package io.signalbox.protocol.recording;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Stores the recording of each replay, and which of its steps have answered which calls. A call
 * that asks again under its key gets the same answer, on any node. Methods block.
 */
public interface ReplayStore {
  /**
   * One replay.
   *
   * @param owner the principal that opened it
   * @param runs the ids of the runs that its caller starts; the first is the replay's id
   * @param sessions the sessions whose histories it copies, so that their erasure reaches it
   */
  record Replay(
      String owner,
      List<String> runs,
      ReplayOptions options,
      Recording recording,
      Optional<List<SessionId>> sessions) {
    public Replay {
      runs = List.copyOf(runs);
    }

    /** Returns the waits to repeat, by their steps. Only a later message can overtake a call. */
    public Map<Integer, RecordedWait> waitsByStep() {
      return RecordedWait.in(recording).stream()
          .filter(it -> runs.size() > 1 && it.spansMessage())
          .collect(Collectors.toMap(it -> it.step().orElseThrow(), it -> it, (first, _) -> first));
    }
  }

  /** Stores a replay under the id of its first run, and returns false if that id was ever used. */
  boolean create(String tenant, Replay replay);

  /** Removes a replay whose run could not start because another run has its id. */
  void discard(RunId id);

  /** Returns whether a replay ever had this id. It stays true when the replay is deleted. */
  boolean exists(RunId id);

  /** Loads a replay, unless it does not exist or its recording has been erased. */
  Optional<Replay> find(RunId id);

  /** Answers a call, or returns nothing if it is to be executed as a live read. */
  Optional<ReplayAnswer> answerCall(RunId replay, String key, ReplayedCall call);

  /**
   * Returns the recorded waits that the replay's calls repeat, by the subjects of the new waits.
   */
  Map<String, RecordedWait> findWaits(RunId replay);

  /** Finds the recorded reply to a client's model request. */
  Optional<RecordedReply> findReply(RunId replay, String key, ClientRequest request);

  /** Finds the reply to an agent's model call with this number among those about the message. */
  Optional<RecordedReply> findAgentReply(
      RunId replay, String key, String agent, String message, int call);

  /** Finds a summary that an agent's model wrote of its session, preferably for this message. */
  Optional<RecordedReply> findAgentSummary(RunId replay, String key, String agent, String message);
}
