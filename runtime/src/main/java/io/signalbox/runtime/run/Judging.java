package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.runtime.judge.Judge;
import io.signalbox.runtime.judge.Question;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.taint.Setting;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Submits a run's tool calls to the policy engine, together with the run's context. */
final class Judging {
  private final Deciding turn;

  Judging(Deciding turn) {
    this.turn = turn;
  }

  /**
   * Returns the decision on a call.
   *
   * @param agent the requesting agent; empty for a workflow's own task
   */
  Verdict verdict(String agent, String tool, JsonNode arguments) {
    return Judge.judge(question(agent, tool, arguments, Optional.empty(), Set.of()));
  }

  /** Returns the decision on an agent's call, taking into account the content that it has read. */
  Verdict wanted(Activation caller, Work.Calling call, Stimulus.ToolWanted want) {
    return Judge.judge(
        question(
            call.target(),
            want.tool(),
            want.arguments(),
            Optional.of(Sources.of(turn, caller, call, want.memory().orElse(List.of()))),
            Set.of()));
  }

  /** Records what the policies decided, and what shadow policies would have decided. */
  void tell(Activation a, String agent, String tool, JsonNode arguments, Verdict verdict) {
    boolean refusal = verdict instanceof Verdict.Refused && agent.isEmpty();
    if (refusal || verdict.rule().startsWith("policy:") || !verdict.notes().isEmpty()) {
      String word =
          switch (verdict) {
            case Verdict.Allowed _ -> "allowed";
            case Verdict.Held _ -> "held";
            case Verdict.Refused _ -> "refused";
          };
      turn.record(
          new Fact.CallJudged(
              a.id(),
              a.task(),
              tool,
              word,
              verdict.rule(),
              verdict.notes().stream().map(it -> it.rule() + " " + it.what()).toList(),
              refusal ? Optional.of(arguments) : Optional.empty()));
    }
  }

  /**
   * Returns the decision on a held call after it was approved.
   *
   * @param granted the rules whose approval was given for exactly these arguments
   */
  Verdict again(Activation a, String tool, JsonNode arguments, Set<String> granted) {
    return JobFacts.told(a)
        .map(it -> turn.jobs.verdict(tool, arguments, it.about(), granted))
        .orElseGet(
            () -> Judge.judge(question(agent(a), tool, arguments, Optional.empty(), granted)));
  }

  /** Returns the requesting agent; empty for a workflow's own call. */
  String agent(Activation a) {
    Activation above = a.asked().isPresent() ? turn.state().live().get(a.parent()) : null;
    return above != null && above.work() instanceof Work.Calling call && call.kind() != CallKind.JOB
        ? call.target()
        : "";
  }

  /** Builds the policy engine's request for a call. */
  Question question(
      String agent,
      String tool,
      JsonNode arguments,
      Optional<Setting> setting,
      Set<String> granted) {
    Begun begun = turn.state().begun().orElseThrow();
    return new Question(
        turn.rules,
        agent.isEmpty() ? new Question.Asker.Workflow() : new Question.Asker.Agent(agent),
        new Question.Run(
            turn.run.id(),
            begun.workflow(),
            begun.caller().orElseGet(() -> Caller.named(begun.startedBy())),
            begun.labels(),
            turn.state().usage()),
        tool,
        arguments,
        setting,
        granted,
        turn.now,
        List.of());
  }
}
