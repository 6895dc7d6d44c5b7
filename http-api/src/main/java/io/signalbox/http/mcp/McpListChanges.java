package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.StreamingResponses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Tells a listening client when one of its own lists has changed. The node that holds the stream
 * watches its cached catalog, so this needs no message between nodes and no query.
 */
record McpListChanges(McpCatalog catalog, ApiCall call, JsonNode capabilities) {
  static final List<String> LISTS = List.of("tools", "prompts", "resources");
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The hash of each list at one revision, and the lists that differ from the state before. */
  record State(long revision, Map<String, Integer> hashes, List<String> changed) {
    /** The state of a client that may have missed any change. */
    static final State UNKNOWN = new State(-1, Map.of(), List.of());
  }

  CompletionStage<State> current() {
    return catalog.view(call).thenCompose(view -> compare(State.UNKNOWN, view));
  }

  /**
   * Adds the notifications to a response that is an event stream.
   *
   * @param params the parameters of every notification
   */
  ApiResponse addTo(ApiResponse response, State since, List<String> lists, JsonNode params) {
    if (!(response instanceof ApiResponse.RawResponse(HttpResponse http))
        || !http.entity().isChunked()) {
      return response;
    }
    Source<ByteString, ?> notifications =
        Source.tick(INTERVAL, INTERVAL, call)
            .scanAsync(since, (last, _) -> next(last))
            .drop(1)
            .mapConcat(State::changed)
            .filter(lists::contains)
            .map(it -> McpJsonRpc.notification("notifications/" + it + "/list_changed", params))
            .map(it -> ByteString.fromString(StreamingResponses.sseData(it)));
    return new ApiResponse.RawResponse(
        http.transformEntityDataBytes(Flow.of(ByteString.class).merge(notifications, true)));
  }

  /**
   * The lists of a deleted address have changed. After any other failure, the next tick retries.
   */
  private CompletionStage<State> next(State last) {
    State same = new State(last.revision(), last.hashes(), List.of());
    return catalog
        .recentListing(call)
        .thenCompose(
            it ->
                it.revision() == last.revision()
                    ? CompletableFuture.completedStage(same)
                    : compare(last, McpCatalogView.of(call, it)))
        .exceptionally(
            failure -> ProblemException.hasStatus(404, failure) ? after(last, -1, Map.of()) : same);
  }

  private CompletionStage<State> compare(State last, McpCatalogView view) {
    McpFederatedOffers offers = view.offers();
    var templates = offers.resources("resourceTemplates", "uriTemplate");
    int resources = Objects.hash(offers.resources("resources", "uri"), templates);
    return (view.searches()
            ? catalog.listedTools(view, capabilities)
            : catalog.knownTools(view, capabilities))
        // A new version moves a tool within the list, even if a client sees no difference in it.
        .thenApply(tools -> tools.valueStream().mapToInt(it -> it.toString().hashCode()).sum())
        .thenApply(
            tools ->
                Map.of(
                    "tools", tools, "prompts", offers.prompts().hashCode(), "resources", resources))
        .thenApply(hashes -> after(last, view.listing().revision(), hashes));
  }

  private static State after(State last, long revision, Map<String, Integer> hashes) {
    var changed =
        LISTS.stream().filter(it -> !Objects.equals(hashes.get(it), last.hashes().get(it)));
    return new State(revision, hashes, changed.toList());
  }
}
