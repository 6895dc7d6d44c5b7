package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OwnTools;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ends a task whose agents have messaged each other, which waits until every message is answered.
 */
final class Unanswered {
  private final Deciding turn;

  Unanswered(Deciding turn) {
    this.turn = turn;
  }

  void late(Activation a, Work.Calling call) {
    turn.calls.settle(
        a,
        call,
        new Outcome.Failed(
            "timeout",
            408,
            call.target() + " has not answered in time; its completed actions are not undone",
            Optional.empty()),
        "deadline");
  }

  /**
   * Cleans up after an agent has answered. Its one-way messages continue. The content that it read
   * stays until the task ends, because the receivers' calls are checked against it.
   */
  void answered(Activation a) {
    List<Activation> below = turn.state().below(a.id()).stream().map(turn.state()::get).toList();
    if (a.asked().isEmpty()
        && below.stream()
            .flatMap(it -> it.asked().stream())
            .noneMatch(
                it -> OwnTools.isMessage(it.tool()) || it.tool().startsWith(OwnTools.CREW))) {
      turn.cancelBelow(a.id(), "the agent has answered");
      return;
    }
    for (Activation child : below) {
      if (child.parent() == a.id() && Hops.open(child) && !Hops.told(child)) {
        if (child.work() instanceof Work.Calling call && call.kind() == CallKind.AGENT) {
          late(child, call);
        } else {
          turn.cancelBelow(child.id(), "its result is no longer needed");
          turn.cancel(child, "its result is no longer needed");
        }
      }
    }
  }

  /**
   * Returns the task's outcome with the usage of all its agents, once every message is answered.
   */
  Optional<Outcome> over(Activation top, Outcome own) {
    List<Activation> all = Hops.around(turn.state(), top);
    if (all.stream().anyMatch(Hops::open)) {
      return Optional.empty();
    }
    turn.cancelBelow(top.id(), "the agent has answered");
    if (!(own instanceof Outcome.Succeeded ok) || !ok.result().has("usage")) {
      return Optional.of(own);
    }
    Usage usage =
        all.stream()
            .flatMap(
                it ->
                    it.work() instanceof Work.Returned(Outcome.Succeeded done)
                        ? Stream.of(drawn(it, done))
                        : Stream.empty())
            .reduce(ok.usage(), Usage::plus);
    return Optional.of(
        new Outcome.Succeeded(
            ok.result().<ObjectNode>deepCopy().set("usage", Json.tree(usage)), usage));
  }

  /** A crew is a separate run that reports its usage in its result. */
  private static Usage drawn(Activation a, Outcome.Succeeded done) {
    return a.asked().filter(it -> it.tool().startsWith(OwnTools.CREW)).isPresent()
        ? done.usage()
            .plus(
                new Usage(
                    0,
                    done.result().path("tokens").asLong(),
                    0,
                    Math.round(done.result().path("money").asDouble() * 1e6)))
        : done.usage();
  }
}
