package io.signalbox.agents.model.provider;

import io.signalbox.protocol.agent.ModelAnswer;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What an attempt saw of its provider, apart from the response's content.
 *
 * @param kind the kind of the provider, or an empty string if no provider was found
 * @param address absent for a model inside the gateway
 * @param headers the response headers for the client: the provider's request id and rate limits,
 *     and {@code Signalbox-Dropped} if a translation left something out
 * @param firstToken the time until the first output, if the provider streamed
 * @param droppedAfter for each request that was sent again because the provider closed its
 *     connection without an answer, the time that it took
 */
public record ProviderContact(
    String kind,
    Optional<URI> address,
    Map<String, String> headers,
    Optional<Duration> firstToken,
    List<Duration> droppedAfter) {
  public static final ProviderContact NONE = of("", Optional.empty());

  /** Returns a contact without headers or a stream. */
  public static ProviderContact of(String kind, Optional<URI> address) {
    return new ProviderContact(kind, address, Map.of(), Optional.empty(), List.of());
  }

  /** Returns whether the attempt passed its budgets and named a provider that exists. */
  public boolean hasProvider() {
    return !kind.isEmpty();
  }

  /** Returns the failure of a dropped request, which is assumed to have cost nothing. */
  public <T> ProviderResult<T> droppedResult() {
    String detail = "The server closed the connection without an answer.";
    return new ProviderResult.Failed<>(new ModelAnswer.Failed(503, detail), of(kind, address));
  }

  /** Returns a copy with one more header. */
  public ProviderContact withHeader(String name, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(name, value);
    return new ProviderContact(kind, address, Map.copyOf(all), firstToken, droppedAfter);
  }
}
