package io.signalbox.runtime.access;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.KeyRevoked;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.catalog.Rulebooks;
import io.signalbox.runtime.definition.Digests;
import io.signalbox.runtime.judge.Barred;
import io.signalbox.runtime.judge.Question;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Database.Work;
import io.signalbox.runtime.tokens.Issued;
import io.signalbox.runtime.tokens.Tokens;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;

/**
 * The node's service for API keys, authentication and idempotent responses.
 *
 * <p>This class is longer than 300 lines because authentication and idempotency requests are
 * answered from one mailbox, which bounds both.
 */
public final class AccessActor {
  private static final Duration FORGET_EVERY = Duration.ofHours(1);
  private static final int MOST_AT_ONCE = 512;
  private static final int LONGEST_TEXT = 200;
  private final ActorContext<Object> context;
  private final Database database;
  private final String node;
  private final Optional<Rulebooks> rulebooks;
  private final Optional<Tokens> tokens;
  private final Credentials credentials;
  private final ActorRef<Topic.Command<KeyRevoked>> revocations;
  private final SecureRandom random;
  private final InstantSource clock;
  private final Bearers bearers = new Bearers();
  private int underWay;
  private boolean replaying;

  private enum Own {
    FORGET
  }

  /**
   * The admin key, which has all permissions.
   *
   * @param hash the hexadecimal SHA-256 of the key
   * @param local whether the gateway generated it for the single local user
   */
  public record Administrator(String hash, boolean local) {
    Principal principal() {
      return new Principal("default", "user:admin", Set.of(Role.ADMIN, Role.OPERATOR), local);
    }
  }

  private record Resolved(ActorRef<Reply> replyTo, Reply reply) {}

  private record Checked(AccessCommand.RevokeToken order, Reply holder) {}

  private record Done(ActorRef<Reply> replyTo, Reply reply, boolean revoked) {}

  private record Replayed(ActorRef<Reply> replyTo, Reply reply) {}

  private record Forgotten() {}

  private record LookedUp(String hash, Reply reply, long epoch, Instant since) {}

  private AccessActor(
      ActorContext<Object> context,
      Database database,
      String node,
      Optional<Rulebooks> rulebooks,
      Optional<Tokens> tokens,
      Credentials credentials,
      SecureRandom random,
      InstantSource clock) {
    this.context = context;
    this.database = database;
    this.node = node;
    this.rulebooks = rulebooks;
    this.tokens = tokens;
    this.credentials = credentials;
    this.revocations =
        context.spawn(Topic.create(KeyRevoked.class, "signalbox-revocations"), "revocations");
    revocations.tell(Topic.subscribe(context.getSelf().narrow()));
    this.random = random;
    this.clock = clock;
  }

  /**
   * Creates an actor that knows only the built-in roles and treats the admin key as the local one.
   */
  public static Behavior<AccessCommand> create(
      Database database,
      String node,
      Optional<String> adminKeyHash,
      SecureRandom random,
      InstantSource clock) {
    return create(
        database,
        node,
        adminKeyHash.map(hash -> new Administrator(hash, true)),
        Optional.empty(),
        Optional.empty(),
        _ -> false,
        new SessionSettings(Duration.ofMinutes(30), Duration.ofHours(12)),
        random,
        clock);
  }

  /**
   * Creates the actor.
   *
   * @param node this node's id in the database's node registry; empty if it is not registered
   * @param rulebooks the tenants' role definitions
   * @param tokens verifies tokens of accepted issuers
   * @param elsewhere tests whether a tenant's home is another cluster
   * @param sessions the lifetime of console sessions
   */
  public static Behavior<AccessCommand> create(
      Database database,
      String node,
      Optional<Administrator> administrator,
      Optional<Rulebooks> rulebooks,
      Optional<Tokens> tokens,
      Predicate<String> elsewhere,
      SessionSettings sessions,
      SecureRandom random,
      InstantSource clock) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Own.FORGET, FORGET_EVERY);
                      return new AccessActor(
                              context,
                              database,
                              node,
                              rulebooks,
                              tokens,
                              new Credentials(
                                  database, administrator, tokens, elsewhere, sessions, random),
                              random,
                              clock)
                          .behavior();
                    }))
        .narrow();
  }

  private Behavior<Object> behavior() {
    return Behaviors.receive(Object.class)
        .onMessage(AccessCommand.class, this::take)
        .onMessage(
            LookedUp.class,
            it -> {
              bearers
                  .answer(it.hash(), it.reply(), it.epoch(), it.since())
                  .forEach(to -> tell(to, it.reply()));
              return Behaviors.same();
            })
        .onMessage(
            Resolved.class,
            it -> {
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(
            Checked.class,
            it -> {
              end(it.order(), it.holder());
              return Behaviors.same();
            })
        .onMessage(
            KeyRevoked.class,
            _ -> {
              bearers.forget();
              return Behaviors.same();
            })
        .onMessage(
            Done.class,
            it -> {
              underWay--;
              if (it.revoked()) {
                bearers.forget();
                revocations.tell(Topic.publish(new KeyRevoked("*")));
              }
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(
            Replayed.class,
            it -> {
              replaying = false;
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(Forgotten.class, _ -> Behaviors.same())
        .onMessageEquals(Own.FORGET, this::forget)
        .build();
  }

  private Behavior<Object> take(AccessCommand command) {
    switch (command) {
      case AccessCommand.Authenticate it -> authenticate(it);
      case AccessCommand.CreateKey it -> create(it);
      case AccessCommand.ListKeys it ->
          work(it.replyTo(), c -> new Reply.Keys(Keys.list(c, it.tenant())));
      case AccessCommand.RevokeKey it -> revoke(it);
      case AccessCommand.RotateKey it -> rotate(it);
      case AccessCommand.RevokeToken it -> revoke(it);
      case AccessCommand.RevokeTokensOf it ->
          end(
              it.replyTo(),
              it.tenant(),
              revocation(it.principal(), it.by(), it.reason()),
              Optional.empty());
      case AccessCommand.ListRevocations it ->
          work(it.replyTo(), c -> new Reply.Ended(Revocations.list(c, it.tenant())));
      case AccessCommand.OfSessions it -> sessions(it);
      case AccessCommand.ActFor it -> actFor(it);
      case AccessCommand.Simulate it -> simulate(it);
      case AccessCommand.AskBarred it -> barred(it);
      case AccessCommand.ReplayPolicies it -> replay(it);
      case AccessCommand.Owe it -> work(it.replyTo(), c -> OwedAnswers.owe(c, it));
      case AccessCommand.FindOwed it -> work(it.replyTo(), c -> OwedAnswers.find(c, it));
      case AccessCommand.PayOwed it -> work(it.replyTo(), c -> OwedAnswers.pay(c, it));
      case AccessCommand.Claim it -> claim(it);
      case AccessCommand.Keep it ->
          work(
              it.replyTo(),
              c -> {
                Claims.keep(c, node, it.tenant(), it.key(), it.status(), it.body());
                return new Reply.Done();
              });
      case AccessCommand.Release it ->
          work(
              it.replyTo(),
              c -> {
                Claims.release(c, node, it.tenant(), it.key());
                return new Reply.Done();
              });
    }
    return Behaviors.same();
  }

  private void authenticate(AccessCommand.Authenticate it) {
    String hash = Digests.sha256(it.bearer());
    Optional<Principal> first = credentials.administrator(hash);
    if (first.isPresent()) {
      tell(it.replyTo(), new Reply.Known(first.get()));
      return;
    }
    Instant now = clock.instant();
    Optional<Reply> known = bearers.known(hash, now);
    if (known.isPresent()) {
      tell(it.replyTo(), known.get());
    } else if (bearers.waiting() >= MOST_AT_ONCE) {
      it.replyTo().tell(busy("Too many keys are being looked up. Retry later."));
    } else if (bearers.ask(hash, it.replyTo())) {
      long epoch = bearers.epoch();
      context.pipeToSelf(
          credentials.holder(it.bearer(), hash),
          (reply, failure) ->
              new LookedUp(hash, failure == null ? reply : away(failure), epoch, now));
    }
  }

  /** Replies with the principal and the current permissions of its roles. */
  private void tell(ActorRef<Reply> replyTo, Reply reply) {
    if (!(reply instanceof Reply.Known(Principal principal)) || rulebooks.isEmpty()) {
      replyTo.tell(reply);
      return;
    }
    Rulebook rules = rulebooks.get().current(principal.tenant());
    if (rules.version() >= 0) {
      replyTo.tell(new Reply.Known(Standing.of(principal, rules)));
      return;
    }
    context.pipeToSelf(
        rulebooks.get().load(principal.tenant()),
        (book, failure) ->
            new Resolved(
                replyTo,
                failure == null ? new Reply.Known(Standing.of(principal, book)) : away(failure)));
  }

  private void create(AccessCommand.CreateKey it) {
    Optional<Reply> wrong = wrong(it);
    if (wrong.isPresent()) {
      it.replyTo().tell(wrong.get());
      return;
    }
    NewKey fresh = NewKey.draw(random);
    AccessCommand.Key key =
        new AccessCommand.Key(
            fresh.id(),
            it.principal(),
            it.roles(),
            Keys.whole(clock.instant()),
            it.expires().map(Keys::whole),
            it.scopes());
    work(
        it.replyTo(),
        c -> {
          Keys.insert(c, it.tenant(), key, Digests.sha256(fresh.secret()));
          return new Reply.Created(key, fresh.secret());
        });
  }

  private void rotate(AccessCommand.RotateKey it) {
    NewKey fresh = NewKey.draw(random);
    Instant now = Keys.whole(clock.instant());
    work(
        it.replyTo(),
        c -> {
          Optional<AccessCommand.Key> old = Keys.one(c, it.tenant(), it.id());
          if (old.isEmpty()) {
            return missing(it.id());
          }
          if (old.get().roles().contains(Role.OPERATOR) && !it.operator()) {
            return new Reply.Refused(
                new Refusal.NotAllowed(
                        "Only a gateway operator can rotate an operator's key.", Role.OPERATOR)
                    .withCode(ErrorCode.PERMISSION_DENIED));
          }
          AccessCommand.Key key =
              new AccessCommand.Key(
                  fresh.id(),
                  old.get().principal(),
                  old.get().roles(),
                  now,
                  old.get().expires(),
                  old.get().scopes());
          Keys.insert(c, it.tenant(), key, Digests.sha256(fresh.secret()));
          Keys.replace(c, it.tenant(), it.id(), fresh.id(), now.plus(it.overlap()));
          return new Reply.Created(key, fresh.secret());
        },
        true);
  }

  private void actFor(AccessCommand.ActFor it) {
    if (rulebooks.isEmpty()) {
      it.replyTo().tell(new Reply.Unknown());
      return;
    }
    context.pipeToSelf(
        database
            .call(c -> Keys.rolesOf(c, it.by().tenant(), it.behalf()))
            .thenCombine(
                rulebooks.get().load(it.by().tenant()),
                (roles, rules) -> Standing.behalf(it.by(), it.behalf(), roles, rules)),
        (principal, failure) ->
            new Resolved(
                it.replyTo(), failure == null ? new Reply.Known(principal) : away(failure)));
  }

  private void simulate(AccessCommand.Simulate it) {
    if (rulebooks.isEmpty()) {
      it.replyTo().tell(new Reply.Unknown());
      return;
    }
    Instant now = clock.instant();
    context.pipeToSelf(
        rulebooks
            .get()
            .load(it.tenant())
            .thenApplyAsync(rules -> Trial.of(rules, it.call(), now), database.threads()),
        (reply, failure) -> new Resolved(it.replyTo(), failure == null ? reply : away(failure)));
  }

  private void barred(AccessCommand.AskBarred it) {
    if (rulebooks.isEmpty()) {
      it.replyTo().tell(new Reply.Unknown());
      return;
    }
    context.pipeToSelf(
        rulebooks
            .get()
            .load(it.tenant())
            .thenApplyAsync(
                rules ->
                    new Reply.Barred(
                        Set.copyOf(
                            Barred.among(
                                rules, it.by(), new Question.Asker.Workflow(), it.tools()))),
                database.threads()),
        (reply, failure) -> new Resolved(it.replyTo(), failure == null ? reply : away(failure)));
  }

  /** Runs one replay at a time, because each reads a large part of the journal. */
  private void replay(AccessCommand.ReplayPolicies it) {
    if (rulebooks.isEmpty() || replaying) {
      it.replyTo().tell(busy("Another policy replay is in progress. Retry later."));
      return;
    }
    replaying = true;
    ContentKeys keys = ContentKeys.of(Adapter.toClassic(context.getSystem()));
    context.pipeToSelf(
        rulebooks
            .get()
            .load(it.tenant())
            .thenCompose(
                rules ->
                    database.call(
                        c ->
                            Trial.replay(
                                new OpenRows(keys, c), c, it.tenant(), it.wanted(), rules))),
        (reply, failure) -> new Replayed(it.replyTo(), failure == null ? reply : away(failure)));
  }

  private Optional<Reply> wrong(AccessCommand.CreateKey it) {
    if (!it.principal().matches("(user|service|agent|hook):[^\\s|]{1,128}")) {
      return invalid("/principal", "must be user:NAME, service:NAME, agent:NAME or hook:NAME");
    }
    if (it.roles().stream().anyMatch(role -> !role.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"))) {
      return invalid("/roles", "a role has 1 to 63 letters, digits, '.', '_' and '-'");
    }
    if (it.expires().filter(at -> !at.isAfter(clock.instant())).isPresent()) {
      return invalid("/expires", "must be in the future");
    }
    return Optional.empty();
  }

  private void revoke(AccessCommand.RevokeKey it) {
    work(
        it.replyTo(),
        c -> Keys.revoke(c, it.tenant(), it.id()) ? new Reply.Done() : missing(it.id()),
        true);
  }

  private void sessions(AccessCommand.OfSessions order) {
    switch (order) {
      case AccessCommand.SignIn it -> work(it.replyTo(), () -> credentials.signIn(it.key()), false);
      case AccessCommand.ListWays it -> it.replyTo().tell(credentials.ways());
      case AccessCommand.Lead it ->
          work(it.replyTo(), () -> credentials.lead(it.issuer(), it.back()), false);
      case AccessCommand.ComeBack it -> work(it.replyTo(), () -> credentials.comeBack(it), false);
      case AccessCommand.SignOut it ->
          work(it.replyTo(), () -> credentials.signOut(it.session()), true);
    }
  }

  /**
   * Revokes a token. Only a token that is valid here can be revoked, because no other has a known
   * holder.
   */
  private void revoke(AccessCommand.RevokeToken it) {
    CompletionStage<Reply> holder =
        tokens.isPresent() && tokens.get().looksLikeOne(it.token())
            ? tokens.get().holder(it.token())
            : CompletableFuture.completedStage(new Reply.Unknown());
    context.pipeToSelf(
        holder,
        (reply, failure) ->
            failure == null ? new Checked(it, reply) : new Resolved(it.replyTo(), away(failure)));
  }

  private void end(AccessCommand.RevokeToken it, Reply holder) {
    if (holder instanceof Reply.Known(Principal who) && who.tenant().equals(it.tenant())) {
      Issued token = Issued.of(it.token());
      AccessCommand.Revocation ended = revocation(token.subject(), it.by(), it.reason());
      end(it.replyTo(), it.tenant(), ended, token.expires());
    } else if (holder instanceof Reply.Refused) {
      it.replyTo().tell(holder);
    } else {
      invalid("/token", "is not a token that this gateway accepts").ifPresent(it.replyTo()::tell);
    }
  }

  private AccessCommand.Revocation revocation(String subject, String by, String reason) {
    return new AccessCommand.Revocation(subject, Keys.whole(clock.instant()), by, reason);
  }

  private void end(
      ActorRef<Reply> replyTo,
      String tenant,
      AccessCommand.Revocation ended,
      Optional<Instant> expires) {
    work(
        replyTo,
        c -> {
          Revocations.keep(c, tenant, ended, expires);
          return new Reply.Ended(List.of(ended));
        },
        true);
  }

  private static Reply missing(String id) {
    return new Reply.Refused(new Refusal.NotFound("There is no key '" + id + "'."));
  }

  private void claim(AccessCommand.Claim it) {
    if (it.key().isBlank() || it.key().length() > LONGEST_TEXT) {
      invalid("/headers/Idempotency-Key", "must have 1 to " + LONGEST_TEXT + " characters")
          .ifPresent(it.replyTo()::tell);
      return;
    }
    work(it.replyTo(), c -> Claims.claim(c, node, it));
  }

  private void work(ActorRef<Reply> replyTo, Work<Reply> work) {
    work(replyTo, work, false);
  }

  private void work(ActorRef<Reply> replyTo, Work<Reply> work, boolean revokes) {
    work(replyTo, () -> database.call(work), revokes);
  }

  private void work(
      ActorRef<Reply> replyTo, Supplier<CompletionStage<Reply>> work, boolean revokes) {
    if (underWay >= MOST_AT_ONCE) {
      replyTo.tell(busy("Too many requests are in progress. Retry later."));
      return;
    }
    underWay++;
    context.pipeToSelf(
        work.get(),
        (reply, failure) -> new Done(replyTo, failure == null ? reply : away(failure), revokes));
  }

  private Behavior<Object> forget() {
    context.pipeToSelf(
        database.call(
            c ->
                Claims.forget(c)
                    + Revocations.forget(c)
                    + OwedAnswers.forget(c)
                    + ConsoleSessions.forget(c)),
        (_, failure) -> {
          if (failure != null) {
            context
                .getLog()
                .warn("Could not delete expired idempotent responses: {}", failure.toString());
          }
          return new Forgotten();
        });
    return Behaviors.same();
  }

  private Reply away(Throwable failure) {
    context.getLog().warn("Could not read API keys or idempotency keys.", failure);
    return busy("The database does not answer. Retry later.");
  }

  private static Reply busy(String why) {
    return new Reply.Refused(new Refusal.TooBusy(why, Duration.ofSeconds(2)));
  }

  private static Optional<Reply> invalid(String pointer, String message) {
    return Optional.of(
        new Reply.Refused(
            new Refusal.Invalid("The request is invalid.", List.of(new Fault(pointer, message)))));
  }
}
