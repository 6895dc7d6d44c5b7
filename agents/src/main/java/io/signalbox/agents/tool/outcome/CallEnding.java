package io.signalbox.agents.tool.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.Outcome.Failed;

/**
 * How a call ended as observed by its executor, independent of the protocol. {@link
 * OutcomeClassifier} converts it to the outcome that is reported to the run.
 */
public sealed interface CallEnding {
  /** The remote system acted and returned this result. */
  record Completed(JsonNode result) implements CallEnding {}

  /** The remote system acted, but its response was lost or cannot be read. */
  record ResponseUnreadable(Failed error) implements CallEnding {}

  /**
   * The remote system acted and its response is complete, but the result does not match its
   * declaration. A retry would return the same result.
   */
  record ResultInvalid(Failed error) implements CallEnding {}

  /** The request did not reach the remote system. */
  record NotSent(Failed error) implements CallEnding {}

  /** The remote system read the request and declined it, as it would at any other time. */
  record Declined(Failed error) implements CallEnding {}

  /**
   * The remote system declined the request temporarily or for this caller. This reveals nothing
   * about an earlier attempt.
   */
  record TemporarilyDeclined(Failed error) implements CallEnding {}

  /**
   * The remote system declined the request because its target already exists or is no longer in the
   * expected state.
   */
  record Conflict(Failed error) implements CallEnding {}

  /**
   * The resource to delete does not exist.
   *
   * @param result the result of the call if an earlier attempt deleted the resource
   */
  record AlreadyAbsent(Failed error, JsonNode result) implements CallEnding {}

  /**
   * The remote system or a proxy reported a failure. The system may have acted before it failed.
   */
  record ServerError(Failed error) implements CallEnding {}

  /** The request was sent, but no complete response arrived. */
  record NoResponse(Failed error) implements CallEnding {}
}
