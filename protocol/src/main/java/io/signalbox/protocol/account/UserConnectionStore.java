package io.signalbox.protocol.account;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.connection.SecretValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores connections with their encrypted tokens. Methods block, and throw a {@link
 * RefusalException} if the database is unavailable.
 */
public interface UserConnectionStore {

  /** A connection with its tokens. Each change of the tokens gives it a higher version. */
  record Stored(UserConnection connection, SecretValue tokens, long version) {}

  /** Returns a connection, unless its principal has been offboarded. */
  Optional<Stored> find(ConnectionKey key);

  /** Returns the preferred administrator's usable connection, or else the newest of any other. */
  Optional<Stored> findForListing(String tenant, ConnectionTarget target, String preferred);

  /** Returns those of the principals that are offboarded, and those of the ids that are gone. */
  List<String> findEnded(String tenant, List<String> principals, List<String> connectionIds);

  /** Lists connections in the order of their ids. */
  List<UserConnection> list(
      String tenant, Optional<String> principal, Optional<String> afterId, int limit);

  /** Counts, by server, the runs that wait for a principal's consent, including borrowers' runs. */
  Map<String, Integer> countWaitingRuns(String tenant, String principal);

  /** Creates or replaces a connection. */
  void save(UserConnection connection, SecretValue tokens, boolean isOfAdministrator);

  /** Destroys a connection, and returns it if its tokens were readable. */
  Optional<Stored> delete(ConnectionKey key);

  /** Returns true to the one caller in the cluster that may renew this version during the lease. */
  boolean claimRenewal(Stored stored, Duration lease);

  /**
   * Stores the tokens and ends the lease, unless the version has been replaced.
   *
   * @param error why the renewal was refused, which the owner sees until the next one
   */
  void finishRenewal(Stored stored, SecretValue tokens, Optional<String> error);

  /** Demands a new consent, unless the version has been replaced. */
  void expire(Stored stored);

  /** Notes scopes for the next consent. */
  void addMissingScopes(ConnectionKey key, List<String> scopes);

  /** Notes that this version was rejected. */
  void recordRejection(Stored stored);

  /** Notes the start of a call, which clears an earlier rejection. */
  void recordUse(ConnectionKey key);

  /** Returns the loans of these connections. */
  ConnectionLoanStore loans();

  /**
   * Atomically changes an encrypted value that is not a token, and returns its earlier state.
   *
   * @param principal the one whose offboarding destroys the value; empty for the gateway's own
   */
  Optional<SecretValue> getAndUpdate(
      String tenant, String principal, String name, UnaryOperator<Optional<SecretValue>> change);

  /** Signs a short-lived JWT that names the owner. An offboarded owner is refused. */
  SecretValue signAssertion(String tenant, Owner owner, ConnectionTarget target);

  /** Returns the JWK set that verifies the tenant's assertions. */
  JsonNode assertionKeys(String tenant);
}
