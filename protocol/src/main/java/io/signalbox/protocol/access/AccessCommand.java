package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.policy.PolicyReplayRequest;
import io.signalbox.protocol.policy.PolicySimulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The commands of the node-local access service, which manages API keys, sign-in sessions and
 * idempotent responses.
 */
public sealed interface AccessCommand {

  /** The field of a stored response that lists the ids of the runs whose content it may hold. */
  String RUNS_FIELD = "runs";

  /** The field that replaces a stored response when the run that it names is erased or deleted. */
  String ERASED_RUN_FIELD = "erasedRun";

  /**
   * Authenticates a bearer credential. The reply is {@link Reply.Authenticated}, {@link
   * Reply.OtherCluster} or {@link Reply.Unknown}.
   *
   * @param recheck whether the request is already open, which does not keep a console session alive
   */
  record Authenticate(String bearer, boolean recheck, ActorRef<Reply> replyTo)
      implements AccessCommand {
    /** Authenticates a new request. */
    public Authenticate(String bearer, ActorRef<Reply> replyTo) {
      this(bearer, false, replyTo);
    }
  }

  /**
   * Creates a key. The reply is {@link Reply.Created}.
   *
   * @param createdWith for a personal key, the credential with which its holder asks
   */
  record CreateKey(
      String tenant,
      String principal,
      Set<String> roles,
      Optional<Set<Grant>> scopes,
      Optional<Instant> expires,
      KeyLabel label,
      Optional<SecretValue> createdWith,
      ActorRef<Reply> replyTo)
      implements AccessCommand {
    public CreateKey {
      roles = Set.copyOf(roles);
      scopes = scopes.map(Set::copyOf);
    }

    /** Creates a key with all permissions of its holder. */
    public CreateKey(
        String tenant,
        String principal,
        Set<String> roles,
        Optional<Instant> expires,
        ActorRef<Reply> replyTo) {
      this(
          tenant,
          principal,
          roles,
          Optional.empty(),
          expires,
          KeyLabel.NONE,
          Optional.empty(),
          replyTo);
    }
  }

  /**
   * Issues a new secret for the same holder. The old secret expires after the overlap.
   *
   * @param operator whether the caller is a gateway operator
   */
  record RotateKey(
      String tenant, String id, Duration overlap, boolean operator, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Lets a principal act on behalf of another principal of the tenant. The reply is {@link
   * Reply.Authenticated}.
   */
  record ActFor(Principal by, String behalf, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** Evaluates the policies for a call without any effect. The reply is {@link Reply.Document}. */
  record Simulate(String tenant, PolicySimulation call, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Finds the tools that policies deny to the caller regardless of arguments. The reply is {@link
   * Reply.DeniedTools}.
   */
  record FindDeniedTools(String tenant, Caller by, List<String> tools, ActorRef<Reply> replyTo)
      implements AccessCommand {
    public FindDeniedTools {
      tools = List.copyOf(tools);
    }
  }

  /**
   * Finds out whether tools need approval. The reply is a {@link Reply.Document} by their names.
   */
  record FindApprovalNeeds(String tenant, List<String> tools, ActorRef<Reply> replyTo)
      implements AccessCommand {
    public FindApprovalNeeds {
      tools = List.copyOf(tools);
    }
  }

  /** Finds past calls that would be decided differently. The reply is {@link Reply.Document}. */
  record ReplayPolicies(String tenant, PolicyReplayRequest wanted, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  record ListKeys(String tenant, KeyFilter filter, ActorRef<Reply> replyTo)
      implements AccessCommand {
    /** Lists the first page of all keys. */
    public ListKeys(String tenant, ActorRef<Reply> replyTo) {
      this(tenant, KeyFilter.all(Optional.empty()), replyTo);
    }
  }

  record RevokeKey(String tenant, String id, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** Revokes one token of an issuer. The reply is {@link Reply.Revocations}. */
  record RevokeToken(String tenant, String token, String by, String reason, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Revokes all tokens issued to a principal so far. The reply is {@link Reply.Revocations}. */
  record RevokeTokensOf(
      String tenant, String principal, String by, String reason, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  record ListRevocations(String tenant, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** The commands for signing in to the console. */
  sealed interface SignInCommand extends AccessCommand {
    ActorRef<Reply> replyTo();
  }

  /**
   * Starts a session for the holder of a key. The reply is {@link Reply.SessionStarted}, or the
   * reply that a failed authentication gets.
   */
  record SignIn(String key, ActorRef<Reply> replyTo) implements SignInCommand {}

  /** Lists the issuers that offer sign-in. The reply is {@link Reply.SignInOptions}. */
  record ListSignInOptions(ActorRef<Reply> replyTo) implements SignInCommand {}

  /**
   * Redirects a browser to an issuer. The reply is {@link Reply.Redirect}.
   *
   * @param back the URL to which the issuer redirects afterwards
   */
  record BeginOidcSignIn(String issuer, String back, ActorRef<Reply> replyTo)
      implements SignInCommand {}

  /**
   * Starts a session for a user who returns from an issuer. The reply is {@link
   * Reply.SessionStarted} or {@link Reply.Rejected}.
   *
   * @param kept the value that the browser stored before the redirect
   */
  record CompleteOidcSignIn(
      String back, String state, String code, String kept, ActorRef<Reply> replyTo)
      implements SignInCommand {}

  /**
   * Ends a session on every node. The reply is {@link Reply.Done}, even if the session does not
   * exist.
   */
  record SignOut(String session, ActorRef<Reply> replyTo) implements SignInCommand {}

  /**
   * Ends the sessions that an issuer's logout token names. The reply is {@link Reply.Done} or
   * {@link Reply.Rejected}.
   */
  record SignOutAtIssuer(String logoutToken, ActorRef<Reply> replyTo) implements SignInCommand {}

  /**
   * A revocation of tokens before their expiry.
   *
   * @param id a principal, or {@code token:} followed by a token's digest
   */
  record Revocation(String id, Instant revokedAt, String by, String reason) {}

  /**
   * Claims an Idempotency-Key for a request. The first reply is {@link Reply.Claimed}, and later
   * ones are {@link Reply.Replay} with the stored response. The reply is {@link Reply.Refused}
   * while the first request is in progress (Conflict) or if the body differs (Invalid).
   *
   * @param caller the principal to which the key belongs
   * @param sharedRun the ID that versions with tenant-wide keys gave to this request's run
   * @param within the maximum duration of the request, after which the claim expires
   */
  record ClaimIdempotencyKey(
      String tenant,
      String caller,
      String key,
      String sharedRun,
      String requestHash,
      Duration within,
      ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Stores the response to a claimed request for 24 hours. */
  record StoreResponse(
      String tenant, String key, int status, JsonNode body, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Releases a claim so that the request can be repeated. */
  record ReleaseIdempotencyKey(String tenant, String key, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Records that a caller was asked to come back for a result. The reply is {@link
   * Reply.PendingResult}.
   *
   * @param call a digest of the caller, the tool and the arguments
   */
  record RecordPendingResult(String tenant, String call, String run, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Finds the run whose result is pending for this call. The reply is {@link Reply.PendingResult}.
   */
  record FindPendingResult(String tenant, String call, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Marks the run's result as delivered. The reply is {@link Reply.PendingResult}, which is empty
   * if it was delivered before.
   */
  record DeliverPendingResult(String tenant, String run, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** The name of a key, and the team that pays if its holder is a person. */
  record KeyLabel(Optional<String> name, Optional<String> team) {
    public static final KeyLabel NONE = new KeyLabel(Optional.empty(), Optional.empty());
  }

  /**
   * A key without its secret.
   *
   * @param personal whether its holder created it
   * @param lastUsedAt the time of its last use, to within a minute
   */
  record Key(
      String id,
      String principal,
      Set<String> roles,
      Instant createdAt,
      Optional<Instant> expires,
      Optional<Set<Grant>> scopes,
      KeyLabel label,
      boolean personal,
      Optional<Instant> lastUsedAt) {
    public Key {
      roles = Set.copyOf(roles);
      scopes = scopes.map(Set::copyOf);
    }
  }

  /** The replies to access commands. */
  sealed interface Reply {
    record Authenticated(Principal principal) implements Reply {}

    /**
     * The credential belongs to a tenant of another home cluster, and only that cluster may verify
     * it.
     */
    record OtherCluster(String tenant) implements Reply {}

    record Unknown() implements Reply {}

    /** A token was rejected by the named rule for the given reason. */
    record Rejected(String rule, String why) implements Reply {}

    /** A new key. This is the only time that its secret is returned. */
    record Created(Key key, String secret) implements Reply {}

    /** The keys of a tenant, and the ids of those that could not be read. */
    record Keys(List<Key> items, List<String> unreadable, Optional<String> nextCursor)
        implements Reply {
      public Keys(List<Key> items) {
        this(items, List.of(), Optional.empty());
      }

      public Keys {
        unreadable = List.copyOf(unreadable);
        items = List.copyOf(items);
      }
    }

    record Revocations(List<Revocation> items) implements Reply {
      public Revocations {
        items = List.copyOf(items);
      }
    }

    /** Maps issuer names to button labels. */
    record SignInOptions(Map<String, String> issuers) implements Reply {
      public SignInOptions {
        issuers = Map.copyOf(issuers);
      }
    }

    /**
     * The location to which the browser is redirected.
     *
     * @param kept a secret that only the browser may see
     */
    record Redirect(String there, String kept) implements Reply {
      @Override
      public String toString() {
        return "Led";
      }
    }

    /** A new session. This is the only time that its secret, a bearer credential, is returned. */
    record SessionStarted(String session) implements Reply {
      @Override
      public String toString() {
        return "Begun";
      }
    }

    record Document(JsonNode document) implements Reply {}

    record DeniedTools(Set<String> tools) implements Reply {
      public DeniedTools {
        tools = Set.copyOf(tools);
      }
    }

    record PendingResult(Optional<String> run) implements Reply {}

    /**
     * The request may be executed.
     *
     * @param key the key under which to store the response or release the claim
     * @param begunEarlier whether a version with tenant-wide keys began this request, so that the
     *     IDs that it derived must be used again
     */
    record Claimed(String key, boolean begunEarlier) implements Reply {}

    record Replay(int status, JsonNode body) implements Reply {}

    record Done() implements Reply {}

    record Refused(Refusal refusal) implements Reply {}
  }
}
