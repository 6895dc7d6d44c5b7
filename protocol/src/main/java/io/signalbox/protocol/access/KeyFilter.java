package io.signalbox.protocol.access;

import java.util.Optional;

/**
 * Selects a page of the keys that are not revoked, newest first.
 *
 * @param team the team that pays for the key
 * @param text a part of the key's ID, name or principal
 * @param after the cursor that the previous page returned
 */
public record KeyFilter(
    Visibility visibility,
    Optional<String> id,
    Optional<String> principal,
    Optional<String> team,
    Optional<String> text,
    Optional<String> after,
    int limit) {
  /** The size of the largest page. */
  public static final int MAX_LIMIT = 500;

  /** Selects a page of all keys. */
  public static KeyFilter all(Optional<String> after) {
    return new KeyFilter(
        Visibility.ALL,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        after,
        MAX_LIMIT);
  }

  /** Selects one key if it is visible. */
  public static KeyFilter byId(Visibility visibility, String id) {
    return new KeyFilter(
        visibility,
        Optional.of(id),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        1);
  }
}
