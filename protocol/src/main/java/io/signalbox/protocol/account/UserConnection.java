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
 * @param renewalError why the latest renewal of the tokens was refused
 */
public record UserConnection(
    ConnectionKey key,
    String id,
    String account,
    String binding,
    State state,
    Scopes scopes,
    Instant connectedAt,
    Optional<Instant> lastUsedAt,
    Optional<String> renewalError) {

  /** Whether the tokens work. */
  public enum State {
    ACTIVE,
    /** The latest call was rejected. The tool may be the cause, so other calls still try. */
    REJECTED,
    /** The grant has ended, so every call waits for a new consent. */
    EXPIRED
  }

  /** The scopes that were granted, and further ones that the server has demanded since. */
  public record Scopes(List<String> granted, List<String> missing) {
    public Scopes {
      granted = List.copyOf(granted);
      missing = List.copyOf(missing);
    }
  }

  /** Returns whether calls to the target can use this connection. */
  public boolean serves(ConnectionTarget target) {
    return state != State.EXPIRED && binding.equals(target.binding());
  }

  /**
   * Returns whether the loans of the replaced connection continue. Accounts without a name cannot
   * be compared, so they count as the same only if the gateway asked for the new consent.
   */
  public boolean keepsLoansOf(UserConnection earlier) {
    boolean wasAskedFor = earlier.state != State.ACTIVE || !earlier.scopes.missing().isEmpty();
    return id.equals(earlier.id)
        || (wasAskedFor && binding.equals(earlier.binding) && lacksName() && earlier.lacksName());
  }

  private boolean lacksName() {
    return account.endsWith(" " + shorten(id));
  }

  /** Returns the part of an id that stands in for the name of an account without one. */
  public static String shorten(String id) {
    return id.substring(0, 8);
  }
}
