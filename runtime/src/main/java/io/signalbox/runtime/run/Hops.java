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
 * The messages that agents have sent each other within one task: a tree of activations below it.
 * Pure.
 */
final class Hops {
  /** In the arguments of an agent call that another agent has made. */
  static final String HOP = "hop";

  /** In the call id of a told message's way to one receiver; its sender does not wait for that. */
  static final String TO = ">";

  private Hops() {}

  /** The workflow's own task that all of it follows from. */
  static Activation top(RunState state, Activation a) {
    Activation at = a;
    while (at.asked().isPresent()) {
      at = state.get(at.parent());
    }
    return at;
  }

  /** All that agents have asked for within that task, the oldest first. */
  static List<Activation> around(RunState state, Activation a) {
    return state.below(top(state, a).id()).stream().sorted().map(state::get).toList();
  }

  static boolean open(Activation a) {
    return !(a.work() instanceof Work.Returned);
  }

  static boolean told(Activation a) {
    return a.asked().filter(it -> it.callId().contains(TO)).isPresent();
  }

  /** Whom this is a message to, while it is on its way or being answered. */
  static Optional<String> receiver(Activation a) {
    return a.asked()
        .filter(it -> open(a) && OwnTools.isMessage(it.tool()))
        .map(it -> it.arguments().path("to").asText());
  }

  /** Open messages from the same sender to the same receiver, the oldest first. */
  static Stream<Activation> pair(RunState state, Activation a) {
    String to = a.asked().map(it -> it.arguments().path("to").asText()).orElse("");
    return around(state, a).stream()
        .filter(
            it ->
                Freezing.agent(it).equals(Freezing.agent(a))
                    && receiver(it).equals(Optional.of(to)));
  }

  /** Whether {@code to} waits for {@code from} anywhere in the run, by itself or through others. */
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

  /** When the one who asked waits no longer. */
  static Optional<Instant> deadline(Work.Calling call) {
    JsonNode until = call.arguments().path(HOP).path("until");
    return call.kind() == CallKind.AGENT && until.isTextual()
        ? Optional.of(Instant.parse(until.textValue()))
        : Optional.empty();
  }
}
