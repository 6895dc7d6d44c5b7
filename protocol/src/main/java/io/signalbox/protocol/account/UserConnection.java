package io.signalbox.protocol.account;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The facts about a connection, without its tokens.
 *
 * @param id changes whenever the upstream account may have changed
 * @param binding the {@link ConnectionTarget#binding} for which it was made
 * @param connectedAt the time of the last consent, which a refresh does not change
 */
public record UserConnection(
    ConnectionKey key,
    String id,
    String account,
    String binding,
    boolean isExpired,
    Scopes scopes,
    Instant connectedAt,
    Optional<Instant> lastUsedAt) {

  /** The scopes that were granted, and further ones that the server has demanded since. */
  public record Scopes(List<String> granted, List<String> missing) {
    public Scopes {
      granted = List.copyOf(granted);
      missing = List.copyOf(missing);
    }
  }

  /** Returns whether calls to the target can use this connection. */
  public boolean serves(ConnectionTarget target) {
    return !isExpired && binding.equals(target.binding());
  }
}
