package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.Optional;

/**
 * The right of one request of one process to execute one attempt of a {@link CallerAction}.
 *
 * @param key the call's idempotency key
 * @param seconds the time within which the holder must renew the lease
 * @param arguments absent until guardrails and budgets have let the call pass
 */
public record ActionLease(
    String holder,
    String key,
    int attempt,
    Instant since,
    long seconds,
    Optional<JsonNode> arguments) {
  /** Returns the holder that a process and the digest of its JSON-RPC id stand for. */
  public static String holderOf(Optional<String> process, String requestId) {
    return process.orElse("") + "/" + requestId;
  }
}
