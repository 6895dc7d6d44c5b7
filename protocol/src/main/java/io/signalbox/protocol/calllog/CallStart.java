package io.signalbox.protocol.calllog;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.encryption.ErasableContent;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.trace.SpanId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The facts that a run would have journalled before it sent a model call.
 *
 * @param run the id under which the call is read as a run
 * @param model the model or route as the caller named it
 * @param target the model or route that the caller was authorized for
 * @param node the address of the node that serves the call
 */
public record CallStart(
    RunId run,
    Instant at,
    Caller caller,
    Optional<SpanId> trace,
    String model,
    String target,
    String node,
    Request request) {

  /**
   * The client's request. Its digest and the values of its tags are erasable.
   *
   * @param keepResponse false if the response's content may not be stored
   */
  public record Request(
      ModelApi api,
      StoredRequest stored,
      boolean keepResponse,
      @ErasableContent.Elements Map<String, String> tags) {
    public Request {
      tags = Map.copyOf(tags);
    }
  }

  /** Returns the reference that the input of the call's run would hold. */
  public ModelCallReference reference() {
    return new ModelCallReference(
        request.api(),
        request.stored(),
        run.id(),
        node,
        ModelCallReference.Delivery.ONCE,
        request.keepResponse(),
        false,
        request.tags());
  }

  /** Returns the same start with another target. */
  public CallStart withTarget(String other) {
    return new CallStart(run, at, caller, trace, model, other, node, request);
  }

  /** Returns the same start with another request. */
  public CallStart with(Request other) {
    return new CallStart(run, at, caller, trace, model, target, node, other);
  }
}
