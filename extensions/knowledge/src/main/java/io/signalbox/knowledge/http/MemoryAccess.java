package io.signalbox.knowledge.http;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.memory.MemoryScope;
import java.util.Optional;

/**
 * Resolves the memory scopes that a request names, and checks their permissions and owners. Methods
 * block.
 */
record MemoryAccess(ApiCall call, SessionJournalReader journals) {

  /**
   * Returns the scope in the path. {@code person} and a shared scope's name mean the caller's own.
   */
  MemoryScope require(AccessLevel needed) {
    String name = call.path("scope");
    Owner caller = call.caller().owner();
    if (name.equals("person")) {
      name = MemoryScope.personalScopeOf(person());
    } else if (isSeparated() && MemoryScope.isShared(name)) {
      name =
          MemoryScope.copyOf(
              name,
              OwnedNames.findKey(name)
                  .map(OwnedNames::parseKey)
                  .orElse(MemoryScope.keeperOf(caller)));
    }
    MemoryScope scope = new MemoryScope(call.tenant(), name);
    missingPermission(scope, needed == AccessLevel.READ ? "read" : "write")
        .ifPresent(
            it -> {
              throw ProblemException.notPermitted(it);
            });
    boolean isUnowned = scope.isKnowledge() || (!isSeparated() && MemoryScope.isShared(name));
    if (!call.visibility().ignoresOwners() && !isUnowned && !isOwn(scope)) {
      Owner owner =
          scope.findOwner().or(() -> findSessionOwner(scope)).orElse(Owner.ADMINISTRATORS);
      call.require(
          owner,
          needed,
          "memory scope",
          name,
          () -> ProblemException.notFound("There is no memory scope " + call.path("scope") + "."));
    }
    return scope;
  }

  /** Returns the name under which the caller finds a stored scope, unless it is hidden. */
  Optional<String> findListedName(MemoryScope scope) {
    boolean isShared = MemoryScope.isShared(scope.name());
    Visibility visibility = call.visibility();
    boolean isVisible;
    if (isShared || scope.isKnowledge()) {
      // A list for an end user has only scopes that may be deleted with that end user.
      isVisible =
          visibility.caller().endUser().isEmpty() && (scope.isKnowledge() || isListed(scope));
    } else {
      isVisible = isListed(scope);
    }
    if (!isVisible || missingPermission(scope, "read").isPresent()) {
      return Optional.empty();
    }
    return Optional.of(
        isSeparated() && isShared && scope.findOwner().isEmpty()
            ? OwnedNames.of(scope.name(), Owner.ADMINISTRATORS)
            : scope.name());
  }

  private boolean isListed(MemoryScope scope) {
    return isOwn(scope)
        || call.visibility().accessTo(scope.findOwner().orElse(Owner.ADMINISTRATORS))
            != AccessLevel.NONE;
  }

  /** The copies and end users of a team belong to each of its services. */
  private boolean isOwn(MemoryScope scope) {
    Owner caller = call.caller().owner();
    String name = scope.name();
    if (name.equals(MemoryScope.personalScopeOf(person()))
        || OwnedNames.findKey(name).equals(Optional.of(OwnedNames.key(caller)))) {
      return true;
    }
    return scope
        .findOwner()
        .filter(it -> it.principal().equals(MemoryScope.keeperOf(caller).principal()))
        .filter(
            it ->
                MemoryScope.isShared(name)
                    || (name.startsWith("person:")
                        && it.endUser().isPresent()
                        && caller.endUser().isEmpty()))
        .isPresent();
  }

  /**
   * While teams are separated, the owner replaces the administrative permission for other people's
   * scopes.
   */
  private Optional<String> missingPermission(MemoryScope scope, String action) {
    String person =
        isSeparated() || isOwn(scope)
            ? scope.findOwner().map(OwnedNames::key).orElse(person())
            : person();
    return scope.missingPermission(person, call.caller().rights(), action);
  }

  private Optional<Owner> findSessionOwner(MemoryScope scope) {
    String[] parts = scope.name().split(":", 3);
    return parts[0].equals("session") && parts.length == 3
        ? journals.findOwner(new SessionId(call.tenant(), parts[1], parts[2]))
        : Optional.empty();
  }

  private String person() {
    Owner caller = call.caller().owner();
    return call.caller()
        .onBehalfOf()
        .filter(_ -> caller.endUser().isEmpty())
        .map(Caller.Behalf::id)
        .orElse(MemoryScope.personOf(caller));
  }

  private boolean isSeparated() {
    return call.caller().membership().separated();
  }
}
