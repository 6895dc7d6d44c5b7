package io.signalbox.runtime.rehearsal;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.CatalogReply.Rehearsed.Asked;
import io.signalbox.protocol.catalog.StandIn;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Stimulus;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Answers a dry run in place of tools, agents, approvers and event sources, and records each
 * request.
 */
final class Understudy {
  private static final int MOST_VOTES = 100;

  private final RunId run;
  private final Map<String, StandIn> standIns;
  private final Map<String, Asked> asked = new LinkedHashMap<>();
  private final Set<Long> unanswered = new HashSet<>();

  Understudy(RunId run, Map<String, StandIn> standIns) {
    this.run = run;
    this.standIns = standIns;
  }

  List<Asked> asked() {
    return List.copyOf(asked.values());
  }

  /** Returns whether the run still waits for something that has no stub. */
  boolean lacksAny(RunState state) {
    return unanswered.stream().anyMatch(state.live()::containsKey);
  }

  /** Returns the stubbed responses to an event. */
  List<? extends Stimulus> answer(Fact fact) {
    return switch (fact) {
      case Fact.CallDispatched it -> call(it);
      case Fact.ApprovalRequested it -> votes(it);
      case Fact.ListenStarted it -> events(it);
      case Fact.EventEmitted it ->
          List.of(
              new Stimulus.Performed(
                  run.id() + "-" + it.id(), 1, new Outcome.Succeeded(Json.object(), Usage.NONE)));
      default -> List.of(); // Other events make no external request.
    };
  }

  private List<Stimulus.Performed> call(Fact.CallDispatched call) {
    StandIn given = at(call.task());
    Optional<Outcome> outcome =
        given
            .status()
            .<Outcome>map(
                status ->
                    new Outcome.Failed(
                        "communication",
                        status,
                        "the stub returned status " + status,
                        Optional.empty()))
            .or(() -> given.result().map(it -> new Outcome.Succeeded(it, Usage.NONE)));
    note(
        call.id(),
        new Asked(call.task(), "result", call.target(), call.arguments(), outcome.isPresent()));
    return outcome.map(it -> new Stimulus.Performed(call.key(), call.attempt(), it)).stream()
        .toList();
  }

  private List<Stimulus.Decided> votes(Fact.ApprovalRequested question) {
    Optional<StandIn.Decision> given = at(question.task()).decision();
    note(
        question.id(),
        new Asked(
            question.task(),
            "decision",
            question.title(),
            question.arguments().orElse(question.details()),
            given.isPresent()));
    return switch (given.orElse(StandIn.Decision.NOBODY)) {
      case APPROVE ->
          IntStream.rangeClosed(1, Math.min(question.quorum(), MOST_VOTES))
              .mapToObj(voter -> vote(question, "approve", voter))
              .toList();
      case REJECT -> List.of(vote(question, "reject", 1));
      case NOBODY -> List.of();
    };
  }

  /** Votes as a principal who may decide every approval, like the local administrator. */
  private Stimulus.Decided vote(Fact.ApprovalRequested question, String decision, int voter) {
    return new Stimulus.Decided(
        question.approvalId(),
        decision,
        new Principal(run.tenant(), "user:stand-in-" + voter, Set.of(), true),
        Optional.of("dry run"));
  }

  private List<Stimulus.Delivered> events(Fact.ListenStarted listen) {
    List<CloudEvent> events = at(listen.task()).events();
    note(
        listen.id(),
        new Asked(
            listen.task(),
            "events",
            "an event",
            Json.tree(listen.filter().with()),
            !events.isEmpty()));
    return events.stream().map(it -> new Stimulus.Delivered(listen.subscription(), it)).toList();
  }

  private StandIn at(String task) {
    return standIns.getOrDefault(
        task, standIns.getOrDefault(task.substring(task.lastIndexOf('/') + 1), StandIn.NONE));
  }

  private void note(long activation, Asked what) {
    asked.putIfAbsent(what.wants() + what.task(), what);
    if (!what.answered()) {
      unanswered.add(activation);
    }
  }
}
