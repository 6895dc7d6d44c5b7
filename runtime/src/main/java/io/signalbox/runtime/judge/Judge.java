package io.signalbox.runtime.judge;

import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.policy.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a tool call may be made. Every tool call of every run passes through the same
 * checks in order. The first refusal ends the evaluation, and approval requirements accumulate. All
 * methods are pure.
 */
public final class Judge {
  /**
   * The checks, in order. Freezes and budgets are checked elsewhere, when the call is sent. The
   * content that an agent has read is only known while it requests the call, so the taint approval
   * precedes all other approvals. After it is granted, the others are evaluated again and it is
   * not.
   */
  private static final List<Step> STEPS =
      List.of(
          new Visibility(),
          new Quarantine(),
          new Permissions(),
          new SteeredCalls(),
          new ChangedEffects(),
          new ByPolicy(),
          new DeclaredApprovers());

  private Judge() {}

  /** Returns the decision on one call. */
  public static Verdict judge(Question question) {
    return judge(question, STEPS);
  }

  /** Returns the result of every policy rule for the tool, in evaluation order. */
  public static List<Finding> findings(Question question) {
    return question
        .rules()
        .authority()
        .policies()
        .look(question.tool(), () -> Variables.of(question));
  }

  static Verdict judge(Question question, List<Step> steps) {
    Weighing weighing = new Weighing(question);
    for (Step step : steps) {
      weighing.hear(step.judge(question));
      if (weighing.refused.isPresent()) {
        break;
      }
    }
    return weighing.verdict();
  }

  private static final class Weighing {
    private final Question question;
    private final List<Opinion.Ask> asks = new ArrayList<>();
    private final List<Opinion.Note> notes = new ArrayList<>();
    private Optional<Opinion.Refuse> refused = Optional.empty();
    private Optional<String> allowing = Optional.empty();

    Weighing(Question question) {
      this.question = question;
    }

    void hear(Opinion opinion) {
      switch (opinion) {
        case Opinion.Silent _ -> {}
        case Opinion.Allow it -> allowing = Optional.of(it.rule());
        case Opinion.Refuse it -> refused = refused.or(() -> Optional.of(it));
        case Opinion.Ask it -> {
          if (!question.granted().contains(it.rule())) {
            asks.add(it);
          }
        }
        case Opinion.Note it -> notes.add(it);
        case Opinion.Many it -> it.all().forEach(this::hear);
      }
    }

    Verdict verdict() {
      Optional<ToolDefinition> tool = question.definition();
      if (refused.isPresent()) {
        return new Verdict.Refused(refused.get().rule(), refused.get().why(), notes);
      }
      if (tool.isEmpty() || allowing.isEmpty()) {
        // No check allowed the call, so it is denied by default.
        return new Verdict.Refused("default-deny", "no rule allows " + question.tool(), notes);
      }
      return asks.isEmpty()
          ? new Verdict.Allowed(allowing.get(), tool.get(), notes)
          : new Verdict.Held(asks.getFirst().rule(), tool.get(), asks, notes);
    }
  }
}
