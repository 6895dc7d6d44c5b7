package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.ConsoleSessions.Origin;
import io.signalbox.runtime.definition.Digests;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.tokens.Issued;
import io.signalbox.runtime.tokens.Tokens;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Identifies the holder of a bearer credential: an API key, an issuer's token, or a session that
 * started with either. It caches nothing.
 *
 * @param elsewhere tests whether a tenant's home is another cluster
 */
record Credentials(
    Database database,
    Optional<AccessActor.Administrator> administrator,
    Optional<Tokens> tokens,
    Predicate<String> elsewhere,
    SessionSettings sessions,
    SecureRandom random) {
  private static final String SESSION = "sbs_";

  /** Returns the holder of the admin key, which needs no database lookup. */
  Optional<Principal> administrator(String hash) {
    return administrator
        .filter(it -> same(it.hash(), hash))
        .map(AccessActor.Administrator::principal);
  }

  CompletionStage<Reply> holder(String bearer, String hash) {
    if (isToken(bearer)) {
      return tokens
          .orElseThrow()
          .holder(bearer)
          .thenApply(this::placed)
          .thenCompose(reply -> unlessRevoked(() -> Issued.of(bearer), reply));
    }
    return database.call(c -> bearer.startsWith(SESSION) ? signedIn(c, hash) : keyed(c, hash));
  }

  private boolean isToken(String bearer) {
    return tokens.filter(it -> it.looksLikeOne(bearer)).isPresent();
  }

  private Reply keyed(Connection c, String hash) throws SQLException {
    return Keys.holder(c, hash)
        .<Reply>map(who -> placed(new Reply.Known(who)))
        .orElseGet(Reply.Unknown::new);
  }

  private Reply signedIn(Connection c, String hash) throws SQLException {
    Optional<Origin> origin = ConsoleSessions.use(c, hash, sessions);
    if (origin.isEmpty()) {
      return new Reply.Unknown();
    }
    return switch (origin.get()) {
      case Origin.Key(String key) -> current(c, key);
      case Origin.Claims it -> claimed(c, it.claims(), it.since());
    };
  }

  /**
   * Evaluates the claims on every use, because their mapping may have changed or the principal's
   * tokens may be revoked.
   */
  private Reply claimed(Connection c, JsonNode claims, Instant since) throws SQLException {
    Reply reply = tokens.map(it -> it.holder(claims)).orElseGet(Reply.Unknown::new);
    if (reply instanceof Reply.Known(Principal who)
        && Revocations.hold(c, who, new Issued("", Optional.of(since), Optional.empty()))) {
      return new Reply.Rejected("token:revoked", "The session has been revoked.");
    }
    return placed(reply);
  }

  Reply ways() {
    return new Reply.Ways(tokens.map(Tokens::ways).orElse(Map.of()));
  }

  /** Starts a sign-in. The browser carries all of its state, so any node can complete it. */
  CompletionStage<Reply> lead(String issuer, String back) {
    String state = secret();
    String nonce = secret();
    String verifier = secret();
    String kept =
        String.join(
            ".",
            state,
            nonce,
            verifier,
            Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(issuer.getBytes(StandardCharsets.UTF_8)));
    return tokens
        .map(it -> it.lead(issuer, back, state, nonce, verifier))
        .orElseGet(
            () ->
                CompletableFuture.failedStage(new IOException("There are no issuers configured.")))
        .<Reply>thenApply(there -> new Reply.Led(there.toString(), kept))
        .exceptionally(Tokens::refusal);
  }

  CompletionStage<Reply> comeBack(AccessCommand.ComeBack it) {
    String[] kept = it.kept().split("\\.", -1);
    Optional<String> issuer = kept.length == 4 ? decoded(kept[3]) : Optional.empty();
    if (issuer.isEmpty() || tokens.isEmpty() || !same(kept[0], it.state())) {
      return CompletableFuture.completedStage(
          new Reply.Rejected(
              "session:state",
              "This browser did not begin to sign in here. Start the sign-in again."));
    }
    return tokens
        .get()
        .claims(issuer.get(), it.back(), it.code(), kept[1], kept[2])
        .thenCompose(claims -> database.call(c -> begin(c, claims)))
        .exceptionally(Tokens::refusal);
  }

  private static Optional<String> decoded(String text) {
    try {
      return Optional.of(new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException notOurs) {
      return Optional.empty();
    }
  }

  private Reply begin(Connection c, JsonNode claims) throws SQLException {
    Instant now = Instant.now();
    Reply holder = claimed(c, claims, now);
    return holder instanceof Reply.Known ? begin(c, new Origin.Claims(claims, now)) : holder;
  }

  private String secret() {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  /**
   * A rotated key remains valid for programs that do not have its successor yet, but not for
   * console sessions.
   */
  private Reply current(Connection c, String key) throws SQLException {
    Optional<Principal> first = administrator(key);
    if (first.isPresent()) {
      return new Reply.Known(first.get());
    }
    return Keys.replaced(c, key) ? new Reply.Unknown() : keyed(c, key);
  }

  /**
   * Principals of tenants from another home cluster are not authenticated here, so that nothing can
   * be done here in their name.
   */
  private Reply placed(Reply reply) {
    return reply instanceof Reply.Known(Principal who) && elsewhere.test(who.tenant())
        ? new Reply.Elsewhere(who.tenant())
        : reply;
  }

  /**
   * Rejects an otherwise valid token if it has been revoked.
   *
   * @param token evaluated only for a valid token, because rejected text may not be parseable
   */
  private CompletionStage<Reply> unlessRevoked(Supplier<Issued> token, Reply reply) {
    return reply instanceof Reply.Known(Principal who)
        ? database.call(
            c ->
                Revocations.hold(c, who, token.get())
                    ? new Reply.Rejected(
                        "token:revoked", "The token is not accepted: it has been revoked.")
                    : reply)
        : CompletableFuture.completedStage(reply);
  }

  /** Starts a session for the holder of the key, or returns the reason for the refusal. */
  CompletionStage<Reply> signIn(String key) {
    String hash = Digests.sha256(key);
    return database.call(
        c -> {
          Reply holder = current(c, hash);
          return holder instanceof Reply.Known ? begin(c, new Origin.Key(hash)) : holder;
        });
  }

  private Reply begin(Connection c, Origin origin) throws SQLException {
    String session = SESSION + secret();
    ConsoleSessions.begin(c, Digests.sha256(session), origin, sessions);
    return new Reply.Begun(session);
  }

  CompletionStage<Reply> signOut(String session) {
    return database.call(
        c -> {
          ConsoleSessions.end(c, Digests.sha256(session));
          return new Reply.Done();
        });
  }

  private static boolean same(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }
}
