package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.policy.PolicyReplay;
import io.signalbox.protocol.policy.Simulation;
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
  /**
   * Authenticates a bearer credential. The reply is {@link Reply.Known}, {@link Reply.Elsewhere} or
   * {@link Reply.Unknown}.
   */
  record Authenticate(String bearer, ActorRef<Reply> replyTo) implements AccessCommand {}

  record CreateKey(
      String tenant,
      String principal,
      Set<String> roles,
      Optional<Set<Grant>> scopes,
      Optional<Instant> expires,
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
      this(tenant, principal, roles, Optional.empty(), expires, replyTo);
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
   * Reply.Known}.
   */
  record ActFor(Principal by, String behalf, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** Evaluates the policies for a call without any effect. The reply is {@link Reply.Told}. */
  record Simulate(String tenant, Simulation call, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /**
   * Finds the tools that policies deny to the caller regardless of arguments. The reply is {@link
   * Reply.Barred}.
   */
  record AskBarred(String tenant, Caller by, List<String> tools, ActorRef<Reply> replyTo)
      implements AccessCommand {
    public AskBarred {
      tools = List.copyOf(tools);
    }
  }

  /** Finds past calls that would be decided differently. The reply is {@link Reply.Told}. */
  record ReplayPolicies(String tenant, PolicyReplay wanted, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  record ListKeys(String tenant, ActorRef<Reply> replyTo) implements AccessCommand {}

  record RevokeKey(String tenant, String id, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** Revokes one token of an issuer. The reply is {@link Reply.Ended}. */
  record RevokeToken(String tenant, String token, String by, String reason, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Revokes all tokens issued to a principal so far. The reply is {@link Reply.Ended}. */
  record RevokeTokensOf(
      String tenant, String principal, String by, String reason, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  record ListRevocations(String tenant, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** The commands for signing in to the console. */
  sealed interface OfSessions extends AccessCommand {
    ActorRef<Reply> replyTo();
  }

  /**
   * Starts a session for the holder of a key. The reply is {@link Reply.Begun}, or the reply that a
   * failed authentication gets.
   */
  record SignIn(String key, ActorRef<Reply> replyTo) implements OfSessions {}

  /** Lists the issuers that offer sign-in. The reply is {@link Reply.Ways}. */
  record ListWays(ActorRef<Reply> replyTo) implements OfSessions {}

  /**
   * Redirects a browser to an issuer. The reply is {@link Reply.Led}.
   *
   * @param back the URL to which the issuer redirects afterwards
   */
  record Lead(String issuer, String back, ActorRef<Reply> replyTo) implements OfSessions {}

  /**
   * Starts a session for a user who returns from an issuer. The reply is {@link Reply.Begun} or
   * {@link Reply.Rejected}.
   *
   * @param kept the value that the browser stored before the redirect
   */
  record ComeBack(String back, String state, String code, String kept, ActorRef<Reply> replyTo)
      implements OfSessions {}

  /**
   * Ends a session on every node. The reply is {@link Reply.Done}, even if the session does not
   * exist.
   */
  record SignOut(String session, ActorRef<Reply> replyTo) implements OfSessions {}

  /**
   * A revocation of tokens before their expiry.
   *
   * @param id a principal, or {@code token:} followed by a token's digest
   */
  record Revocation(String id, Instant revokedAt, String by, String reason) {}

  /**
   * Claims an Idempotency-Key for a request. The first reply is {@link Reply.Fresh}, and later ones
   * are {@link Reply.Replay} with the stored response. The reply is {@link Reply.Refused} while the
   * first request is in progress (Conflict) or if the body differs (Invalid).
   *
   * @param within the maximum duration of the request, after which the claim expires
   */
  record Claim(
      String tenant, String key, String requestHash, Duration within, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Stores the response to a claimed request for 24 hours. */
  record Keep(String tenant, String key, int status, JsonNode body, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Releases a claim so that the request can be repeated. */
  record Release(String tenant, String key, ActorRef<Reply> replyTo) implements AccessCommand {}

  /**
   * Records that a caller was asked to come back for a result. The reply is {@link Reply.Owed}.
   *
   * @param call a digest of the caller, the tool and the arguments
   */
  record Owe(String tenant, String call, String run, ActorRef<Reply> replyTo)
      implements AccessCommand {}

  /** Finds the run whose result is pending for this call. The reply is {@link Reply.Owed}. */
  record FindOwed(String tenant, String call, ActorRef<Reply> replyTo) implements AccessCommand {}

  /**
   * Marks the run's result as delivered. The reply is {@link Reply.Owed}, which is empty if it was
   * delivered before.
   */
  record PayOwed(String tenant, String run, ActorRef<Reply> replyTo) implements AccessCommand {}

  /** A key without its secret. */
  record Key(
      String id,
      String principal,
      Set<String> roles,
      Instant createdAt,
      Optional<Instant> expires,
      Optional<Set<Grant>> scopes) {
    public Key {
      roles = Set.copyOf(roles);
      scopes = scopes.map(Set::copyOf);
    }
  }

  /** The replies to access commands. */
  sealed interface Reply {
    record Known(Principal principal) implements Reply {}

    /**
     * The credential belongs to a tenant of another home cluster, and only that cluster may verify
     * it.
     */
    record Elsewhere(String tenant) implements Reply {}

    record Unknown() implements Reply {}

    /** A token was rejected by the named rule for the given reason. */
    record Rejected(String rule, String why) implements Reply {}

    /** A new key. This is the only time that its secret is returned. */
    record Created(Key key, String secret) implements Reply {}

    record Keys(List<Key> items) implements Reply {
      public Keys {
        items = List.copyOf(items);
      }
    }

    record Ended(List<Revocation> items) implements Reply {
      public Ended {
        items = List.copyOf(items);
      }
    }

    /** Maps issuer names to button labels. */
    record Ways(Map<String, String> issuers) implements Reply {
      public Ways {
        issuers = Map.copyOf(issuers);
      }
    }

    /**
     * The location to which the browser is redirected.
     *
     * @param kept a secret that only the browser may see
     */
    record Led(String there, String kept) implements Reply {
      @Override
      public String toString() {
        return "Led";
      }
    }

    /** A new session. This is the only time that its secret, a bearer credential, is returned. */
    record Begun(String session) implements Reply {
      @Override
      public String toString() {
        return "Begun";
      }
    }

    record Told(JsonNode document) implements Reply {}

    record Barred(Set<String> tools) implements Reply {
      public Barred {
        tools = Set.copyOf(tools);
      }
    }

    record Owed(Optional<String> run) implements Reply {}

    record Fresh() implements Reply {}

    record Replay(int status, JsonNode body) implements Reply {}

    record Done() implements Reply {}

    record Refused(Refusal refusal) implements Reply {}
  }
}
