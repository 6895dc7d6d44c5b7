package io.signalbox.protocol.calllog;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.trace.SpanId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Makes the model calls that need no run. A call's start is committed before it is sent, and its
 * end before it returns.
 */
@FunctionalInterface
public interface DirectModelCalls {

  /** Leaves every call to a run. */
  DirectModelCalls NONE = (_, _) -> new Result.Unsent();

  /**
   * Makes a call whose exchange is registered under the id of its run. This method blocks.
   *
   * @param onAccepted learns the request's thread, and must offer the request to the executor
   */
  Result call(Request request, Consumer<StoredRequest> onAccepted);

  /** Returns the request with its caller's cache, so that resent tools are not parsed again. */
  default ClientRequest withCache(ClientRequest request, String tenant, String caller) {
    return request;
  }

  /**
   * The request of a client that cannot come back for the response.
   *
   * @param cancellation completes if a principal cancels the call by its id
   * @param onSending runs when the start of an attempt is recorded, so that the attempt is sent
   */
  record Request(
      ThreadStore.Submission submission,
      Caller caller,
      Optional<SpanId> trace,
      Map<String, String> tags,
      CompletionStage<RunEvent.RunCancelled> cancellation,
      Runnable onSending) {
    public Request {
      tags = Map.copyOf(tags);
    }
  }

  /** How far a call has come without a run. */
  sealed interface Result {
    /** The call has ended, and the client may get this outcome. */
    record Ended(Outcome outcome) implements Result {}

    /** The call must wait, so a run is to continue it from the executor's answer. */
    record Held(CallStart start, RunCommand.Performed answer) implements Result {}

    /** Nothing was sent, and a run is to make the call. */
    record Unsent() implements Result {}
  }
}
