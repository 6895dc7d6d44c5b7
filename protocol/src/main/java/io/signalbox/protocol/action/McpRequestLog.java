package io.signalbox.protocol.action;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.run.RunView;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/**
 * Notes in the record of actions what MCP clients have received. A response first offers its news,
 * which counts as told only once the response has been {@link Ending#RECEIVED received}. Every
 * method blocks and may throw a {@code RefusalException}.
 */
public interface McpRequestLog {
  /**
   * Finds the earlier request that must answer this one. If there is none, it claims an indirect
   * request in the same transaction. A direct call is claimed by its run.
   *
   * @param onlyEqual whether requests with other arguments are ignored
   */
  Optional<Earlier> begin(Request request, boolean onlyEqual);

  /** Changes the queue of the requests that equal this one in one transaction, and returns it. */
  McpRequestQueue changeQueue(Request request, UnaryOperator<McpRequestQueue> change);

  /**
   * Returns the runs of the newest requests that may have undone an earlier one: the caller's later
   * writes with the same tool and other arguments, unless they have another identity. A write that
   * began first can take effect last, for example if it is sent again after a crash. For another
   * session than the earlier one's, the sent writes of all callers count.
   *
   * @param earlier a run that has ended
   * @param outlasted whether the run of a write that began first had not ended at a given time
   */
  List<String> findLaterWrites(
      Request request, RunView earlier, BiPredicate<String, Instant> outlasted);

  /** Notes that an earlier request has nothing to tell, so that it is not found again. */
  void dismiss(RunId earlier);

  /** Notes that a request's response is going to tell of an earlier request. */
  void offer(RunId request, String earlier, ActionNews news);

  /** Notes that the client is asked to repeat the request for the result of this run. */
  void invite(Request request, String run);

  /** Notes what has become of a request's response, and then lets the next equal request go on. */
  void end(RunId request, Ending ending);

  /**
   * A request of an MCP client.
   *
   * @param key the digest that equal requests of one caller share
   * @param indirect whether it calls an agent, or a workflow that may write
   */
  record Request(RunId run, Owner owner, String tool, String key, boolean indirect) {}

  /** A request whose outcome is not known to have reached its client. */
  record Earlier(String run, Instant at, boolean equal, Requester requester) {}

  /** What is known of the client of an earlier request. */
  enum Requester {
    WAITING,
    /** It has got a task, from which it can fetch the result. */
    POLLING,
    /** It was asked to send the present request for the result. */
    INVITED,
    GONE
  }

  /** What has become of a response. */
  enum Ending {
    /** It is being written to an open connection. */
    RECEIVED,
    /** It names a task in place of the outcome. */
    DEFERRED,
    /** Its connection has closed. The client may still receive it on a resumed stream. */
    DISCONNECTED,
    /**
     * It tells nothing, even if it is received, because the request was cancelled or has failed.
     */
    ABANDONED
  }
}
