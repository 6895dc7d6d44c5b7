package io.signalbox.protocol.access;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.signalbox.protocol.connection.SecretValue;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A key without its secret.
 *
 * @param personal whether its holder created it
 * @param lastUsedAt the time of its last use, to within a minute
 */
public record ApiKey(
    String id,
    String principal,
    Set<String> roles,
    Instant createdAt,
    Optional<Instant> expires,
    Optional<Set<Grant>> scopes,
    Label label,
    boolean personal,
    Optional<Instant> lastUsedAt) {
  public ApiKey {
    roles = Set.copyOf(roles);
    scopes = scopes.map(Set::copyOf);
  }

  /**
   * The name of a key, and the team that pays if its holder is a person.
   *
   * @param issuedBy the lead who received the secret of a service's key
   */
  public record Label(Optional<String> name, Optional<String> team, Optional<String> issuedBy) {
    @JsonCreator
    public Label {}

    public Label(Optional<String> name, Optional<String> team) {
      this(name, team, Optional.empty());
    }
  }

  /**
   * The properties of a key to create.
   *
   * @param createdWith for a personal key, the credential with which its holder asks
   */
  public record Request(
      String principal,
      Set<String> roles,
      Optional<Set<Grant>> scopes,
      Optional<Instant> expires,
      Label label,
      Optional<SecretValue> createdWith) {
    public Request {
      roles = Set.copyOf(roles);
      scopes = scopes.map(Set::copyOf);
    }
  }

  /** A new key. This is the only time that its secret is returned. */
  public record Issued(ApiKey key, String secret) {}

  /** A page of keys, and the ids of those that could not be read. */
  public record Page(List<ApiKey> items, List<String> unreadable, Optional<String> nextCursor) {
    public Page {
      items = List.copyOf(items);
      unreadable = List.copyOf(unreadable);
    }
  }
}
