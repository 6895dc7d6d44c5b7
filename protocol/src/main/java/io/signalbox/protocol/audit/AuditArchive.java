package io.signalbox.protocol.audit;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.precondition.Precondition;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;

/**
 * Queries and administers the audit trail. Results are JSON in the form that the API returns. The
 * work runs outside actors.
 */
public interface AuditArchive {
  /**
   * A search filter. Absent criteria match everything.
   *
   * @param includeUnattributed whether to include entries that belong to no tenant, such as unknown
   *     credentials
   * @param action a whole action, or its prefix up to a dot
   * @param cursor the end of the previous page
   */
  record Search(
      String tenant,
      boolean includeUnattributed,
      Optional<String> actor,
      Optional<String> action,
      Optional<String> target,
      Optional<String> run,
      Optional<String> result,
      Optional<Instant> from,
      Optional<Instant> to,
      Optional<String> cursor,
      int limit) {}

  /** Returns one page, newest first, as {@code items} and {@code nextCursor}. */
  CompletionStage<JsonNode> search(Search search);

  /**
   * Returns the entries and model calls after the search's cursor as {@code items}, with the next
   * {@code cursor} and {@code more}. Without a cursor, it starts at the beginning or now.
   */
  CompletionStage<JsonNode> feed(Search search, boolean startsNow);

  /** Writes all matches, masked and oldest first, as JSON Lines or CEF. This method blocks. */
  void export(Search search, boolean cef, UnaryOperator<JsonNode> mask, OutputStream out)
      throws IOException;

  /**
   * Verifies the tenant's journal against its hash chains, the latest checkpoint and the search
   * view.
   */
  CompletionStage<JsonNode> verify(String tenant);

  /** Returns the distinct calls, changes of resources and controls of runs since a time. */
  CompletionStage<List<AuditActivity>> activity(String tenant, Instant from, int limit);

  /** Returns statistics for a period. */
  CompletionStage<JsonNode> report(String tenant, Instant from, Instant to);

  /** Returns the latest signed checkpoint. */
  CompletionStage<JsonNode> checkpoint();

  /**
   * Writes the latest checkpoint, the chain heads that it covers and optionally all rows as JSON
   * Lines. This method blocks.
   */
  void exportEvidence(boolean rows, OutputStream out) throws IOException;

  /** Returns the public keys, newest first. */
  CompletionStage<JsonNode> keys();

  /** Creates a new signing key, which the previous key signs. */
  CompletionStage<JsonNode> rotateKey();

  /** Returns the tenants' retention times for model calls. */
  CallRetention retention();

  /** Returns the tenant's legal holds. */
  CompletionStage<JsonNode> holds(String tenant);

  /**
   * Places a legal hold, which prevents runs from being deleted.
   *
   * @param namespace limits the hold to this namespace
   * @param run limits the hold to this run
   */
  CompletionStage<JsonNode> placeHold(
      String tenant,
      String name,
      Optional<String> namespace,
      Optional<String> run,
      String reason,
      String by);

  /** Releases a legal hold and returns whether it existed. */
  CompletionStage<Boolean> releaseHold(String tenant, String name);

  /** Returns the entity tag of a legal hold. */
  static String etagOfHold(JsonNode hold) {
    return Precondition.tagOf(
        hold.path("namespace"), hold.path("run"), hold.path("reason"), hold.path("by"));
  }

  /**
   * Erases content permanently. The result has the fields {@code erased}, {@code refused} and
   * {@code more}.
   */
  CompletionStage<JsonNode> erase(ErasureRequest request);

  /** Returns the name of a legal hold that covers the run. */
  CompletionStage<Optional<String>> findHold(String tenant, String run);

  /**
   * Deletes a session or a conversation. The stage fails with a refusal if that is not possible.
   */
  CompletionStage<Done> delete(DeletionRequest request);

  /** Lists the entities that are set aside as unreadable, of one tenant or of all. */
  CompletionStage<JsonNode> unreadableEntities(Optional<String> tenant);
}
