package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Finds the session that a name means for a caller. A name means the caller's own session. Without
 * one, it means the session that is stored under the plain name, if the caller may read that. The
 * query parameters {@code owner} and {@code onBehalfOf} name another owner. Methods block.
 */
public record SessionLocator(SessionJournalReader journals) {

  private static final String SESSION = "session";

  /** The length of the journal's column for an entity's ID, without the prefix of sessions. */
  private static final int MAX_ID_LENGTH = 255 - "session|".length();

  private record Located(SessionId id, Owner owner) {}

  /** Returns the request with the caller's own session, if it is a message to a named session. */
  public CompletionStage<RunStarter.StartRequest> withOwnSession(
      ApiCall call, RunStarter.StartRequest request) {
    String name = request.input().path(SESSION).asText("");
    if (!request.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
        || !request.name().equals("ask-agent")
        || name.isEmpty()) {
      return CompletableFuture.completedStage(request);
    }
    var own = loadOwn(call, request.input().path("agent").asText(), name);
    return own.thenApply(
        session -> {
          ObjectNode input = Json.object().setAll((ObjectNode) request.input());
          return new RunStarter.StartRequest(
              request.namespace(),
              request.name(),
              request.version(),
              input.put(SESSION, session.session()),
              request.labels(),
              request.id(),
              request.hidden());
        });
  }

  /** Returns the session to which the caller's messages go. It need not exist yet. */
  public SessionId findOwn(ApiCall call, String agent, String name) {
    return Blocking.await(loadOwn(call, agent, name));
  }

  private CompletionStage<SessionId> loadOwn(ApiCall call, String agent, String name) {
    return locate(call, agent, name, call.caller().owner(), _ -> false)
        .thenApply(it -> requireStorable(it.id(), name));
  }

  private static SessionId requireStorable(SessionId session, String name) {
    if (session.text().length() > MAX_ID_LENGTH) {
      throw ProblemException.invalid(
          "The name of the session %s is too long for this agent and caller. Shorten it by %s characters."
              .formatted(name, session.text().length() - MAX_ID_LENGTH));
    }
    return session;
  }

  /** Returns the session that the request addresses, or fails if the caller lacks this access. */
  public SessionId require(ApiCall call, String agent, String name, AccessLevel needed) {
    return require(call, findNamedOwner(call), agent, name, needed);
  }

  /**
   * Returns the session of the named owner or else of the caller, if the caller has this access.
   */
  public SessionId require(
      ApiCall call, Optional<Owner> named, String agent, String name, AccessLevel needed) {
    Visibility visibility = visibility(call);
    Predicate<Owner> mayRead =
        it -> named.isEmpty() && visibility.accessTo(it).allows(AccessLevel.READ);
    Located found =
        Blocking.await(locate(call, agent, name, named.orElse(call.caller().owner()), mayRead));
    if (!visibility.accessTo(found.owner()).allows(AccessLevel.READ)) {
      throw missing();
    }
    call.require(found.owner(), needed, SESSION, agent + "/" + name, SessionLocator::missing);
    return found.id();
  }

  /** Returns whether the caller may copy a session whose stored name it has from a run. */
  public boolean mayCopy(ApiCall call, SessionId session) {
    Owner owner = journals.findOwner(session).orElse(Owner.ADMINISTRATORS);
    // Without separation, every member could read the copy that a replay or a case makes.
    boolean staysPrivate =
        !call.caller().membership().separated()
            && OwnedNames.findKey(session.session()).isPresent()
            && !owner.principal().equals(call.caller().id());
    boolean isReadable = !staysPrivate && visibility(call).accessTo(owner).allows(AccessLevel.READ);
    if (isReadable) {
      call.noteReading(owner, SESSION, session.agent() + "/" + OwnedNames.plain(session.session()));
    }
    return isReadable;
  }

  private CompletionStage<Located> locate(
      ApiCall call, String agent, String name, Owner owner, Predicate<Owner> acceptsOther) {
    SessionId own = new SessionId(call.tenant(), agent, OwnedNames.of(name, owner));
    SessionId plain = new SessionId(call.tenant(), agent, OwnedNames.plain(name));
    Function<Map<SessionId, Owner>, Located> choose =
        owners -> {
          Optional<Owner> stored = Optional.ofNullable(owners.get(own));
          Optional<Owner> first = Optional.ofNullable(owners.get(plain));
          if (stored.isPresent() || owner.endUser().isPresent()) {
            var team =
                stored.flatMap(Owner::team).filter(_ -> owner.endUser().isEmpty()).or(owner::team);
            return new Located(own, new Owner(owner.principal(), team, owner.endUser()));
          }
          boolean takesPlainName =
              OwnedNames.isSame(owner, call.caller().owner()) && takesPlainNames(call, agent);
          if (first.isEmpty()) {
            return new Located(takesPlainName ? plain : own, owner);
          }
          // An early or unreadable journal names no sender. Its caller must not get an empty
          // session.
          boolean hasNoSender = first.get().equals(Owner.ADMINISTRATORS);
          return OwnedNames.isSame(first.get(), owner)
                  || (hasNoSender && takesPlainName)
                  || acceptsOther.test(first.get())
              ? new Located(plain, first.get())
              : new Located(own, owner);
        };
    return loadOwners(own, plain).thenApply(choose);
  }

  /** A session under the owner's own name takes precedence, so only it makes a search needless. */
  private CompletionStage<Map<SessionId, Owner>> loadOwners(SessionId own, SessionId plain) {
    Optional<Owner> ofOwn = journals.findResidentOwner(own);
    if (ofOwn.isPresent()) {
      return CompletableFuture.completedStage(Map.of(own, ofOwn.get()));
    }
    Optional<Owner> ofPlain = journals.findResidentOwner(plain);
    return ofPlain.isEmpty()
        ? journals.loadOwners(List.of(own, plain))
        : journals
            .loadOwners(List.of(own))
            .thenApply(it -> it.isEmpty() ? Map.of(plain, ofPlain.get()) : it);
  }

  /** The workflows of every namespace can write to a plain name, unless teams are separated. */
  private static boolean takesPlainNames(ApiCall call, String agent) {
    return !call.caller().membership().separated()
        && (readsOthers(call)
            || call.caller().rights().allowsInAllNamespaces("agent:" + agent + ":message"));
  }

  /** Returns the owner that the request's query names, if any. */
  public static Optional<Owner> findNamedOwner(ApiCall call) {
    // END_USER@PRINCIPAL would reach the stored name, but be checked as an owner that is no person.
    if (call.query("owner").map(OwnedNames::parseKey).flatMap(Owner::endUser).isPresent()) {
      throw missing();
    }
    Owner caller = call.query("onBehalfOf").map(call::forEndUser).orElse(call).caller().owner();
    boolean hasEndUser = caller.endUser().isPresent();
    return call.query("owner")
        .filter(it -> !it.equals(caller.principal()))
        .map(it -> new Owner(it, TeamNames.of(it), caller.endUser()))
        .or(() -> Optional.of(caller).filter(_ -> call.query("owner").isPresent() || hasEndUser));
  }

  /**
   * Returns whose sessions the caller sees. A session has no namespace that could limit a reader.
   */
  public static Visibility visibility(ApiCall call) {
    return readsOthers(call)
        ? call.visibility()
        : new Visibility(call.caller().owner(), Set.of(), Set.of(), Visibility.Reach.TEAMS);
  }

  private static boolean readsOthers(ApiCall call) {
    Permissions rights = call.caller().rights();

    String permission = call.permission();
    return (ChatTarget.addressesCrew(call)
            ? rights.allowsIn(InternalTools.CREWS, "run:read")
            : rights.allowsInAllNamespaces("agent:read"))
        || (permission.startsWith("admin:") && rights.allowsInAllNamespaces(permission));
  }

  /** Returns the problem for a session that does not exist for the caller. */
  public static ProblemException missing() {
    return ProblemException.notFound("This session has no messages.")
        .withCode(ErrorCode.SESSION_NOT_FOUND);
  }
}
