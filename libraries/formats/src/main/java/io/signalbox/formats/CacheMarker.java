package io.signalbox.formats;

import java.util.Optional;

/**
 * Asks the provider to cache the prompt up to and including the marked block.
 *
 * @param ttl the lifetime as providers write it, such as {@code 5m} or {@code 1h}
 */
public record CacheMarker(Optional<String> ttl) {
  /** A marker with the provider's default lifetime. */
  public static final CacheMarker STANDARD = new CacheMarker(Optional.empty());
}
