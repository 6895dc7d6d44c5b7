package io.signalbox.protocol.thread;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.paging.ListTotal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
   * @param owners decides whose calls the reader may see
   */
  record Visibility(
      String tenant,
      Optional<Predicate<String>> namespaces,
      io.signalbox.protocol.access.Visibility owners) {
    /** Creates a view of all owners' calls. It is for the gateway's own work. */
    public Visibility(String tenant, Optional<Predicate<String>> namespaces) {
      this(tenant, namespaces, io.signalbox.protocol.access.Visibility.ALL);
    }

    /** Returns the calls that the principal sees where it has the permission. */
    public static Visibility of(Principal reader, String permission) {
      Permissions rights = reader.rights();
      return new Visibility(
          reader.tenant(),
          rights.allowsInAllNamespaces(permission)
              ? Optional.empty()
              : Optional.of(namespace -> rights.allowsIn(namespace, permission)),
          io.signalbox.protocol.access.Visibility.of(reader));
    }

    /** Returns whether the reader may see threads, which belong to the system namespace. */
    public boolean includesThreads() {
      return namespaces.map(it -> it.test(MessageOrigin.SYSTEM_NAMESPACE)).orElse(true);
    }
  }

  /** The page to read: at most {@code limit} items after the cursor. */
  record PageRequest(int limit, Optional<String> cursor) {}

  /** Some items of a list, and the cursor of the next page if there is one. */
  record Page(List<ObjectNode> items, Optional<String> nextCursor, Optional<ListTotal> total) {
    public Page(List<ObjectNode> items, Optional<String> nextCursor) {
      this(items, nextCursor, Optional.empty());
    }

    public Page {
      items = List.copyOf(items);
    }
  }

  /**
   * Selects calls. A call must match every condition that is present.
   *
   * @param values the values by the {@link UsageQuery#FILTERS}; a thread is given by id or name
   * @param to exclusive
   * @param id the id of a call, or of its run or thread
   * @param failedOnly whether to leave out the calls with the status 200
   */
  record CallFilter(
      Map<String, String> values,
      Optional<String> run,
      Optional<Integer> status,
      Optional<Instant> from,
      Optional<Instant> to,
      Optional<String> id,
      boolean failedOnly) {
    /**
     * The key of a value that selects threads by their name. It applies only to lists of threads.
     */
    public static final String THREAD_NAME = "name";

    /**
     * The key whose only value, {@code missed}, selects the calls that read less than half of a
     * long prompt from the provider's cache. It applies only to lists of calls.
     */
    public static final String CACHE = "cache";

    public CallFilter {
      values = Map.copyOf(values);
    }

    /** Creates a filter that has only values. */
    public static CallFilter of(Map<String, String> values) {
      return new CallFilter(
          values,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          false);
    }

    /** Returns the value that calls must have in a dimension, if the filter sets one. */
    public Optional<String> value(String dimension) {
      return Optional.ofNullable(values.get(dimension));
    }

    /** Returns whether the filter names a single caller, end user, thread, run or call. */
    public boolean selectsFew() {
      return run.isPresent()
          || id.isPresent()
          || Stream.of("key", "person", "endUser", "thread", THREAD_NAME)
              .anyMatch(values::containsKey);
    }
  }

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
  record Transcript(Owner owner, ObjectNode thread, Page calls) {}

  /** A call and its response body, which is in the API of the call. */
  record PastResponse(ModelCallRecord call, JsonNode body) {}

  /** Lists calls, newest first. */
  default Page listCalls(Visibility visibility, CallFilter filter, PageRequest page) {
    return listCalls(visibility, filter, ListRequest.of(page.limit(), page.cursor()));
  }

  /**
   * Lists and counts calls, by {@code startedAt}, {@code costMicros}, {@code latencyMs}, {@code
   * inputTokens} or {@code outputTokens}.
   */
  Page listCalls(Visibility visibility, CallFilter filter, ListRequest page);

  /**
   * Returns the user's latest words in each of these calls that added any, by the call's id. The
   * caller must have checked that the reader may see their content.
   */
  Map<String, String> findPromptsOfCalls(String tenant, List<String> calls);

  /** Like {@link #findPromptsOfCalls}, but for the first call of each thread. */
  Map<String, String> findPromptsOfThreads(String tenant, List<String> threads);

  /** Lists the threads that have a call which matches the filter, newest first. */
  Page listThreads(Visibility visibility, CallFilter filter, PageRequest page);

  /**
   * Reads a thread that the reader may read by its id or name. If several callers use the name,
   * this selects the thread of the preferred caller, and is refused if that caller has none.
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

  /** Returns what the user last typed in a request that {@link #loadRequestOf} would load. */
  Optional<String> findUserRequest(RunId run, StoredRequest reference);

  /** Returns an approval's details with the {@link UserRequest} in place of a reference to it. */
  default JsonNode withUserRequest(RunId run, JsonNode details) {
    JsonNode reference = details.path(UserRequest.REFERENCE_FIELD);
    if (!reference.isObject()) {
      return details;
    }
    ObjectNode resolved = Json.object().setAll((ObjectNode) details);
    UserRequest.removeFrom(resolved);
    String thread = reference.path("thread").asText();
    // A response is found by its id, whatever its API is.
    Optional<StoredRequest> request =
        reference.has("response")
            ? loadResponseOf(
                    run,
                    new ModelCallReference.StoredResponse(
                        ModelApi.CHAT, thread, reference.get("response").asText()))
                .flatMap(it -> it.call().request())
            : Optional.of(new StoredRequest(thread, reference.path("digest").asText()));
    request
        .flatMap(it -> findUserRequest(run, it))
        .ifPresent(it -> new UserRequest(it, false).addTo(resolved));
    return resolved;
  }

  /**
   * Loads a response body, but only if a call of this run received it and no guardrail holds it.
   */
  Optional<PastResponse> loadResponseOf(RunId run, ModelCallReference.StoredResponse reference);

  /** Like {@link #loadResponseOf}, but also loads a held response. Only approvers may see it. */
  Optional<PastResponse> loadResponseForReview(
      RunId run, ModelCallReference.StoredResponse reference);
}
