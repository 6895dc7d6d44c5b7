package io.signalbox.protocol.thread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the call log, threads and usage totals. Results have the form that the REST API documents.
 * Methods block, so call them on a virtual thread. An invalid cursor is refused with {@link
 * RefusalException}.
 */
public interface CallLog {
  /** Computes the cost of a call in millionths of a dollar, or nothing without a price. */
  @FunctionalInterface
  interface Pricing {
    Optional<Long> costMicros(String model, TokenUsage usage);

    /** Returns the pricing that also knows the tenant's stored providers. */
    default Pricing forTenant(String tenant) {
      return this;
    }
  }

  /**
   * The calls that a reader may see.
   *
   * @param namespaces tests a namespace; absent if the reader may see all of them
   */
  record Visibility(String tenant, Optional<Predicate<String>> namespaces) {
    /** Returns the calls in those namespaces in which the principal has the permission. */
    public static Visibility of(Principal reader, String permission) {
      Permissions rights = reader.rights();
      return new Visibility(
          reader.tenant(),
          rights.allowsInAllNamespaces(permission)
              ? Optional.empty()
              : Optional.of(namespace -> rights.allowsIn(namespace, permission)));
    }

    /** Returns whether the reader may see threads, which belong to the system namespace. */
    public boolean includesThreads() {
      return namespaces.map(it -> it.test(MessageOrigin.SYSTEM_NAMESPACE)).orElse(true);
    }
  }

  /** The page to read: at most {@code limit} items after the cursor. */
  record PageRequest(int limit, Optional<String> cursor) {}

  /** Some items of a list, and the cursor of the next page if there is one. */
  record Page(List<ObjectNode> items, Optional<String> nextCursor) {
    public Page {
      items = List.copyOf(items);
    }
  }

  /**
   * Selects calls. A call must match every condition that is present.
   *
   * @param thread a thread's id or name
   * @param to exclusive
   * @param id the id of a call, or of its run or thread
   * @param failedOnly whether to leave out the calls with the status 200
   */
  record CallFilter(
      Optional<String> caller,
      Optional<String> model,
      Optional<String> thread,
      Optional<String> run,
      Optional<Integer> status,
      Optional<Instant> from,
      Optional<Instant> to,
      Optional<String> id,
      boolean failedOnly) {}

  /** Where the first page of a transcript begins. */
  sealed interface ThreadStart {
    /** After this number of calls. */
    record Offset(long calls) implements ThreadStart {}

    /** A few calls before the call with this id, or at the first call if there is no such call. */
    record Around(String call) implements ThreadStart {}
  }

  /** A place in a thread: the number of calls before it, and the cursor that reads on from it. */
  record ThreadPosition(long offset, Optional<String> cursor) {
    public static final ThreadPosition FIRST = new ThreadPosition(0, Optional.empty());
  }

  /** A thread with its totals, and a page of its calls from oldest to newest. */
  record Transcript(ObjectNode thread, Page calls) {}

  /** A call and its response body, which is in the API of the call. */
  record PastResponse(ModelCallRecord call, JsonNode body) {}

  /** Lists calls, newest first. */
  Page listCalls(Visibility visibility, CallFilter filter, PageRequest page);

  /** Lists threads, newest first. */
  Page listThreads(
      Visibility visibility, Optional<String> caller, Optional<String> name, PageRequest page);

  /**
   * Reads a thread by its id or name. If several callers use the name, this selects the thread of
   * the preferred caller, and is refused if that caller has none.
   */
  Optional<Transcript> readThread(
      Visibility visibility, String idOrName, String preferredCaller, PageRequest page);

  /** Finds a place in the thread that {@link #readThread} selects with the same arguments. */
  Optional<ThreadPosition> seekThread(
      Visibility visibility, String idOrName, String preferredCaller, ThreadStart start);

  /** Returns one item of totals for each group, in the order of the groups. */
  Page usage(Visibility visibility, UsageQuery query, PageRequest page);

  /** Loads a request, but only if it was stored for this run. */
  Optional<ClientRequest> loadRequestOf(RunId run, StoredRequest reference);

  /**
   * Loads a response body, but only if a call of this run received it and no guardrail holds it.
   */
  Optional<PastResponse> loadResponseOf(RunId run, ModelCallReference.StoredResponse reference);

  /** Like {@link #loadResponseOf}, but also loads a held response. Only approvers may see it. */
  Optional<PastResponse> loadResponseForReview(
      RunId run, ModelCallReference.StoredResponse reference);
}
