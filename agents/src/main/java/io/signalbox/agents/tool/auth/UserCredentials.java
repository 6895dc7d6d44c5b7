package io.signalbox.agents.tool.auth;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.signalbox.agents.tool.http.ClientCertificate;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.account.UserConnection;
import io.signalbox.protocol.account.UserConnectionStore;
import io.signalbox.protocol.account.UserConnectionStore.Stored;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpServerDefinition;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Finds the credential with which a call acts under its owner's account. Each call reads the
 * database, so a connection that has ended serves no further call on any node. Methods block.
 */
public final class UserCredentials {
  private static final Duration USE_PRECISION = Duration.ofMinutes(1);

  private final Interner<UserCredential> inUse = Interners.newWeakInterner();
  private final SecretStore secrets;
  private final OutboundHttpTransport transport;
  private final OAuthTokenSettings settings;

  public UserCredentials(
      SecretStore secrets, OutboundHttpTransport transport, OAuthTokenSettings settings) {
    this.secrets = secrets;
    this.transport = transport;
    this.settings = settings;
  }

  /** Returns the credential of a call, unless all callers of its tool share one. */
  public Optional<UserCredential> find(Perform call) throws CallException {
    Optional<ConnectionTarget> target = call.tool().flatMap(ConnectionTarget::of);
    if (target.isEmpty()) {
      return Optional.empty();
    }
    Optional<ActingAccount> acting = call.tool().flatMap(ActingAccount::of);
    if (acting.isEmpty()) {
      return Optional.of(find(call.run().tenant(), call.owner(), target.get()));
    }
    // The run selected the account from cached rules, and an approval may have named it.
    var key = new ConnectionKey(call.run().tenant(), acting.get().principal(), target.get().name());
    Stored stored = load(key, target.get());
    var consent =
        acting.get().consent().filter(it -> it.connection().equals(stored.connection().id()));
    if (consent.isEmpty()) {
      throw consentRequired(key, "has changed");
    }
    return Optional.of(use(stored, target.get()));
  }

  /** Returns the credential of a request that belongs to no run. */
  public Optional<UserCredential> find(McpDirectRequest request) throws CallException {
    Optional<ConnectionTarget> target =
        ConnectionTarget.of(request.server().name(), request.server().reach());
    return target.isEmpty()
        ? Optional.empty()
        : Optional.of(find(request.tenant(), Optional.of(request.owner()), target.get()));
  }

  /** Returns an owner's credential, or fails with the code {@code connection_required}. */
  public UserCredential find(String tenant, Optional<Owner> caller, ConnectionTarget target)
      throws CallException {
    if (caller.isEmpty()) {
      throw CallException.forbidden(
          "'%s' acts under its caller's account, but this call has no owner."
              .formatted(target.name()));
    }
    Owner owner = caller.get();
    var key = new ConnectionKey(tenant, owner.principal(), target.name());
    if (!target.needsConnection()) {
      return open(new UserCredential.Account(key, owner, "", target), Optional.empty());
    }
    return open(load(key, target), target);
  }

  private UserCredential use(Stored stored, ConnectionTarget target) throws CallException {
    if (stored.connection().state() == UserConnection.State.REJECTED
        || stored
            .connection()
            .lastUsedAt()
            .filter(NodeClock.now().minus(USE_PRECISION)::isBefore)
            .isEmpty()) {
      update(it -> it.recordUse(stored.connection().key()));
    }
    return open(stored, target);
  }

  /** Returns the credential with which the gateway lists a server's tools, if it has one. */
  public Optional<UserCredential> findForListing(
      String tenant, McpServerDefinition server, String preferred) throws CallException {
    ConnectionTarget target = ConnectionTarget.of(server.name(), server.reach()).orElse(null);
    if (target == null) {
      return Optional.empty();
    }
    if (!target.needsConnection()) {
      return Optional.of(find(tenant, Optional.of(Owner.of("gateway")), target));
    }
    Optional<Stored> stored = query(it -> it.findForListing(tenant, target, preferred));
    return stored.isEmpty() ? Optional.empty() : Optional.of(open(stored.get(), target));
  }

  private UserCredential open(Stored stored, ConnectionTarget target) throws CallException {
    ConnectionKey key = stored.connection().key();
    return open(
        new UserCredential.Account(
            key, Owner.of(key.principal()), stored.connection().id(), target),
        Optional.of(stored));
  }

  private UserCredential open(UserCredential.Account account, Optional<Stored> stored)
      throws CallException {
    UserCredential credential =
        inUse.intern(new UserCredential(this, account, settings.refreshMargin()));
    credential.prepare(transport.scope(ConnectionRenewer.LEASE), stored);
    return credential;
  }

  /** Returns those of the principals that are offboarded, and those of the ids that are gone. */
  public List<String> findEnded(String tenant, List<String> principals, List<String> connectionIds)
      throws CallException {
    return query(it -> it.findEnded(tenant, principals, connectionIds));
  }

  SecretMasker emptyMasker() {
    return SecretMasker.empty(secrets);
  }

  Stored load(ConnectionKey key, ConnectionTarget target) throws CallException {
    Stored stored =
        query(it -> it.find(key)).orElseThrow(() -> consentRequired(key, "is not connected"));
    if (!stored.connection().serves(target)) {
      throw consentRequired(key, "must be connected again");
    }
    return stored;
  }

  /**
   * Renews this version of the tokens, and returns false if another node does so. The work has its
   * own thread, because an interruption of the call must not lose a rotated refresh token.
   */
  boolean tryRenew(Stored stored, ConnectionTarget target) throws CallException {
    var renewal =
        Blocking.runOnVirtualThread(
            () -> {
              try {
                return claimAndRenew(stored, target);
              } catch (CallException e) {
                throw new CompletionException(e);
              }
            });
    try {
      return renewal.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof CallException failure) {
        throw failure;
      }
      throw e;
    }
  }

  private boolean claimAndRenew(Stored stored, ConnectionTarget target) throws CallException {
    SecretStore ofTenant = secrets.forTenant(stored.connection().key().tenant());
    var certificate = ClientCertificate.load(ofTenant, target.tls());
    return query(
        store -> {
          HttpCallScope http = transport.scope(ConnectionRenewer.TIMEOUT).offering(certificate);
          boolean isClaimed = store.claimRenewal(stored, ConnectionRenewer.LEASE);
          if (isClaimed) {
            new ConnectionRenewer(store, ofTenant, http, target).renew(stored);
          }
          return isClaimed;
        });
  }

  static CallException consentRequired(ConnectionKey key, String reason) {
    String detail =
        "The account of %s at '%s' %s. Open %s on the gateway, or store a token with PUT /v1/me/connections/%s."
            .formatted(key.principal(), key.server(), reason, key.consentPath(), key.server());
    return CallException.failed("authentication", 401, detail)
        .withCode(ErrorCode.CONNECTION_REQUIRED);
  }

  interface StoreQuery<T> {
    T apply(UserConnectionStore store) throws CallException;
  }

  /** Reports the store's refusals as failures, because the call has had no effect yet. */
  <T> T query(StoreQuery<T> query) throws CallException {
    try {
      String unavailable = "Personal connections are not available in this process.";
      return query.apply(secrets.users().orElseThrow(() -> CallException.invalid(unavailable)));
    } catch (RefusalException e) {
      throw e.refusal() instanceof Refusal.TooBusy busy
          ? CallException.failed("communication", 503, busy.detail())
              .withCode(ErrorCode.UNAVAILABLE)
          : CallException.failed("authorization", 403, e.refusal().detail());
    }
  }

  void update(Consumer<UserConnectionStore> change) throws CallException {
    query(
        store -> {
          change.accept(store);
          return true;
        });
  }
}
