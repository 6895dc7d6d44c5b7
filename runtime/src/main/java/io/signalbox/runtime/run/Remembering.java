package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.access.RoleBook;
import io.signalbox.protocol.agent.Abilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.memory.MemoryScope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Resolves the memory scopes of a call and checks access to them. All methods are pure. */
final class Remembering {
  private Remembering() {}

  static List<String> readable(Abilities agent) {
    return Stream.concat(
            agent.memory().stream(),
            agent.knowledge().stream().map(it -> MemoryScope.KNOWLEDGE + it))
        .toList();
  }

  /** Resolves a scope. A bare kind stands for the run's own scope of that kind. */
  static String meant(Begun begun, Optional<SessionId> session, String scope) {
    return switch (scope) {
      case "session" ->
          session.map(it -> "session:" + it.agent() + ":" + it.session()).orElse(scope);
      case "agent" -> session.map(it -> "agent:" + it.agent()).orElse(scope);
      case "crew" -> "crew:" + begun.workflow().namespace() + "." + begun.workflow().name();
      case "namespace" -> "namespace:" + begun.workflow().namespace();
      case "person" -> MemoryScope.of(person(begun));
      default -> scope;
    };
  }

  private static String person(Begun begun) {
    return begun.caller().flatMap(Caller::behalf).map(Caller.Behalf::id).orElse(begun.startedBy());
  }

  /**
   * Returns the scopes that the call may use; empty if access is denied. An agent has the scopes of
   * its definition.
   */
  static List<String> scopes(Deciding turn, Activation a, JsonNode arguments, boolean writes) {
    Begun begun = turn.state().began();
    Optional<SessionId> session = a.asked().map(Activation.Asked::session);
    Optional<String> wanted =
        Optional.ofNullable(arguments.path("scope").textValue())
            .map(it -> meant(begun, session, it));
    if (session.isEmpty()) {
      return wanted
          .filter(MemoryScope::isName)
          .filter(
              it -> may(turn, new MemoryScope(turn.run.tenant(), it), writes ? "write" : "read"))
          .stream()
          .toList();
    }
    return Optional.ofNullable(turn.rules.agents().get(session.get().agent())).stream()
        .map(AgentDefinition::abilities)
        .flatMap(it -> (writes ? it.memory() : readable(it)).stream())
        .map(it -> meant(begun, session, it))
        .filter(it -> wanted.map(it::equals).orElse(true))
        .distinct()
        .toList();
  }

  /** A workflow may use the scopes of its namespace and those of the principal that started it. */
  private static boolean may(Deciding turn, MemoryScope scope, String act) {
    Begun begun = turn.state().began();
    String namespace = begun.workflow().namespace();
    if (!namespace.equals(Origin.DIRECT) && scope.namespace().equals(Optional.of(namespace))) {
      return true;
    }
    RoleBook book = turn.rules.authority().roles();
    return begun
        .caller()
        .flatMap(
            by ->
                by.roles()
                    .map(
                        roles -> {
                          Rights own = book.rights(book.rolesOf(by.id(), roles));
                          return by.behalf()
                              .map(it -> own.and(book.rights(book.rolesOf(it.id(), it.roles()))))
                              .orElse(own);
                        }))
        .filter(rights -> scope.lacking(person(begun), rights, act).isEmpty())
        .isPresent();
  }
}
