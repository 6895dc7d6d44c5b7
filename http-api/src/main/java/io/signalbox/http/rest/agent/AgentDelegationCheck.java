package io.signalbox.http.rest.agent;

import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.memory.MemoryScope;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what an agent's definition reaches and its author may not use. All methods are pure. */
final class AgentDelegationCheck {
  private AgentDelegationCheck() {}

  /** A missing permission, and the field of the definition that needs it. */
  record Finding(String field, String permission) {}

  /**
   * Returns the first missing permission. A pattern needs a permission for all that it can match.
   */
  static Optional<Finding> findMissing(AgentDefinition agent, Permissions rights) {
    AgentCapabilities abilities = agent.abilities();
    Stream<Finding> calls =
        Stream.of(
                needs("model", providerModels(List.of(agent.model())), "model:%s:call"),
                needs("fallbacks", providerModels(abilities.fallbacks()), "model:%s:call"),
                needs("tools", agent.tools(), "tool:%s:call"),
                needs("handoffs", abilities.handoffs(), "agent:%s:message"),
                needs("messages", abilities.messages(), "agent:%s:message"))
            .flatMap(it -> it)
            .filter(it -> !rights.allowsInAnyNamespace(it.permission()));
    // All namespaces share an agent, and with it the memory scopes that it names.
    List<String> scopes = abilities.memory().stream().filter(MemoryScope::isValidName).toList();
    Stream<Finding> memory =
        Stream.of(
                needs("memory", scopes, "memory:%s:read"),
                needs("memory", scopes, "memory:%s:write"),
                needs(
                    "knowledge",
                    abilities.knowledge(),
                    "memory:" + MemoryScope.KNOWLEDGE + "%s:read"))
            .flatMap(it -> it)
            .filter(it -> !rights.allowsInAllNamespaces(it.permission()));
    return Stream.concat(memory, calls).findFirst();
  }

  /** A scripted model only plays the script in the definition, so it gives the author nothing. */
  private static List<String> providerModels(List<String> models) {
    return models.stream().filter(it -> !it.startsWith("scripted/")).toList();
  }

  private static Stream<Finding> needs(String field, List<String> names, String format) {
    return names.stream().map(it -> new Finding(field, format.formatted(it)));
  }
}
