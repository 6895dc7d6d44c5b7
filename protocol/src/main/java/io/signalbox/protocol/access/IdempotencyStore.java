package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Keeps the responses to requests with an Idempotency-Key for 24 hours. */
public interface IdempotencyStore {
  /** The field of a stored response that lists the ids of the runs whose content it may hold. */
  String RUNS_FIELD = "runs";

  /** The field that replaces a stored response when the run that it names is erased or deleted. */
  String ERASED_RUN_FIELD = "erasedRun";

  /**
   * A request with an Idempotency-Key.
   *
   * @param caller the principal to which the key belongs
   * @param sharedRun the ID that versions with tenant-wide keys gave to this request's run
   * @param within the maximum duration of the request, after which the claim expires
   */
  record Claim(
      String tenant,
      String caller,
      String key,
      String sharedRun,
      String requestHash,
      Duration within) {}

  /** The result of claiming a key. */
  sealed interface ClaimResult {}

  /**
   * The request may be executed.
   *
   * @param key the key under which to store the response or release the claim
   * @param begunEarlier whether a version with tenant-wide keys began this request, so that the IDs
   *     that it derived must be used again
   * @param isRetry whether an earlier request with this key ended without a stored response
   */
  record Claimed(String key, boolean begunEarlier, boolean isRetry) implements ClaimResult {}

  /** The request was executed before and had this response. */
  record StoredResponse(int status, JsonNode body) implements ClaimResult {}

  /** Claims a key. It is refused while the first request is in progress, or if that one differs. */
  CompletionStage<ClaimResult> claim(Claim claim);

  /** Stores the response, unless another node has taken over the claim. */
  CompletionStage<?> store(String tenant, String key, int status, JsonNode body);

  /** Releases this node's claim, so that the request can be repeated. */
  CompletionStage<?> release(String tenant, String key);
}
