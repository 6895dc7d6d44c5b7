package io.signalbox.agents.hands.web;

import io.signalbox.agents.hands.outcome.Stake;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/**
 * An outbound HTTP request.
 *
 * @param stake what the request may have changed on the server once it is sent
 */
public record Ask(
    String method,
    URI uri,
    Map<String, List<String>> headers,
    Optional<ByteString> body,
    Stake stake) {
  public Ask {
    headers = Map.copyOf(headers);
  }

  /** Creates a request that does not belong to a call of a run. */
  public Ask(
      String method,
      URI uri,
      Map<String, List<String>> headers,
      Optional<ByteString> body,
      boolean writes) {
    this(method, uri, headers, body, writes ? Stake.WRITE : Stake.READ);
  }

  /** Returns a copy with the header added or replaced. */
  public Ask with(String header, String value) {
    var more = new TreeMap<String, List<String>>(String.CASE_INSENSITIVE_ORDER);
    more.putAll(headers);
    more.put(header, List.of(value));
    return new Ask(method, uri, more, body, stake);
  }

  public static Ask get(URI uri, Map<String, List<String>> headers) {
    return new Ask("GET", uri, headers, Optional.empty(), Stake.READ);
  }
}
