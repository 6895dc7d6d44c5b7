package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OwnTools;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Queries the messages that agents sent each other within one task, which form a tree of task
 * executions. All methods are pure.
 */
final class Hops {
  /** The argument that marks an agent call made by another agent. */
  static final String HOP = "hop";

  /** Marks the call id of a one-way message to one receiver. The sender does not wait for it. */
  static final String TO = ">";

  private Hops() {}

  /** Returns the workflow's own task at the root of the tree. */
  static Activation top(RunState state, Activation a) {
    Activation at = a;
    while (at.asked().isPresent()) {
      at = state.get(at.parent());
    }
    return at;
  }

  /** Returns all calls that agents requested within that task, oldest first. */
  static List<Activation> around(RunState state, Activation a) {
    return state.below(top(state, a).id()).stream().sorted().map(state::get).toList();
  }

  static boolean open(Activation a) {
    return !(a.work() instanceof Work.Returned);
  }

  static boolean told(Activation a) {
    return a.asked().filter(it -> it.callId().contains(TO)).isPresent();
  }

  /** Returns the receiver of a message that is not answered yet. */
  static Optional<String> receiver(Activation a) {
    return a.asked()
        .filter(it -> open(a) && OwnTools.isMessage(it.tool()))
        .map(it -> it.arguments().path("to").asText());
  }

  /** Returns the open messages with the same sender and receiver, oldest first. */
  static Stream<Activation> pair(RunState state, Activation a) {
    String to = a.asked().map(it -> it.arguments().path("to").asText()).orElse("");
    return around(state, a).stream()
        .filter(
            it ->
                Freezing.agent(it).equals(Freezing.agent(a))
                    && receiver(it).equals(Optional.of(to)));
  }

  /**
   * Returns whether {@code to} waits for {@code from} anywhere in the run, directly or indirectly.
   */
  static boolean circle(RunState state, String from, String to) {
    Map<String, List<String>> waits = new HashMap<>();
    for (Activation a : state.live().values()) {
      if (!told(a)) {
        receiver(a)
            .ifPresent(
                it -> waits.computeIfAbsent(Freezing.agent(a), _ -> new ArrayList<>()).add(it));
      }
    }
    Set<String> reached = new HashSet<>();
    Deque<String> next = new ArrayDeque<>(List.of(to));
    while (!next.isEmpty()) {
      String one = next.poll();
      if (reached.add(one)) {
        next.addAll(waits.getOrDefault(one, List.of()));
      }
    }
    return reached.contains(from);
  }

  /** Returns the time at which the sender stops waiting. */
  static Optional<Instant> deadline(Work.Calling call) {
    JsonNode until = call.arguments().path(HOP).path("until");
    return call.kind() == CallKind.AGENT && until.isTextual()
        ? Optional.of(Instant.parse(until.textValue()))
        : Optional.empty();
  }
}
