package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.guard.Check;
import io.signalbox.protocol.guard.Guardrail;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.runtime.catalog.Rulebook;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Selects the guardrails that apply to a call or message. All methods are pure. */
final class GuardRules {
  private GuardRules() {}

  /** Returns the guardrails for a message to this agent and for its reply. */
  static Optional<Guards> ofMessage(Rulebook rules, RunState state, String agent, boolean cleared) {
    return at(rules, new Guardrail.Where(namespace(state), agent, ""), cleared);
  }

  /** Returns the guardrails for an external call. */
  static Optional<Guards> ofCall(
      Rulebook rules, RunState state, long id, String target, boolean cleared) {
    return at(rules, new Guardrail.Where(namespace(state), agent(state, id), target), cleared);
  }

  private static Optional<Guards> at(Rulebook rules, Guardrail.Where where, boolean cleared) {
    if (rules.guardrails().isEmpty()) {
      return Optional.empty();
    }
    List<String> chosen =
        Optional.ofNullable(rules.agents().get(where.agent()))
            .map(it -> it.abilities().guardrails())
            .orElse(List.of());
    List<Guardrail> fitting =
        rules.guardrails().values().stream()
            .filter(it -> it.fits(where) || chosen.contains(it.name()))
            .sorted(Comparator.comparing(Guardrail::name))
            .toList();
    return fitting.isEmpty() ? Optional.empty() : Optional.of(new Guards(where, fitting, cleared));
  }

  private static String namespace(RunState state) {
    return state.begun().map(it -> it.workflow().namespace()).orElse("");
  }

  /** Returns the requesting agent, or an empty string. */
  private static String agent(RunState state, long id) {
    Activation a = state.live().get(id);
    if (a == null || a.asked().isEmpty()) {
      return "";
    }
    Activation parent = state.live().get(a.parent());
    return parent != null
            && parent.work() instanceof Work.Calling call
            && call.kind() == CallKind.AGENT
        ? call.target()
        : "";
  }

  /**
   * Returns the guardrail whose {@code loop} check the call violates. That check limits how often
   * an agent repeats a call for one message.
   */
  static Optional<String> loop(Rulebook rules, RunState state, Activation agent, Wish wish) {
    Optional<Guards> guards =
        at(rules, new Guardrail.Where(namespace(state), wish.agent(), wish.tool()), false);
    for (Guardrail rule : guards.map(Guards::rules).orElse(List.of())) {
      for (Check check : rule.checks()) {
        if (check.detector().equals("loop")
            && same(state, agent, wish) >= check.options().path("max").asInt(3)) {
          return Optional.of(rule.name());
        }
      }
    }
    return Optional.empty();
  }

  private static long same(RunState state, Activation agent, Wish wish) {
    return agent.children().stream()
        .map(state.live()::get)
        .filter(Objects::nonNull)
        .flatMap(child -> child.asked().stream())
        .filter(
            asked -> asked.tool().equals(wish.tool()) && asked.arguments().equals(wish.arguments()))
        .count();
  }

  /** A tool call that an agent requests. */
  record Wish(String agent, String tool, JsonNode arguments) {}
}
