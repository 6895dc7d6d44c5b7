package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Violation;
import io.signalbox.bench.simulation.Refund.Knowledge;
import io.signalbox.bench.simulation.Refund.TaskAttempt;
import io.signalbox.bench.simulation.Refund.Write;
import io.signalbox.bench.simulation.RefundWorkflow.Trait;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.RunEvent;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Says which questions a refund must ask before it is sent, and which others it may ask. */
record QuestionRule(
    RefundWorkflow workflow,
    RefundRules rules,
    DecisionVerdict verdict,
    Collection<TaskAttempt> attempts,
    int repairs) {
  /** Without an identity, an item that has moved may be a change of the one in its place. */
  boolean mayMistakeItems() {
    return workflow.isReordered() && !has(Trait.IDENTITY) && repairs > 0;
  }

  /** If such an item has changed too, only its rejection still binds it. */
  boolean canMatchItems() {
    return !mayMistakeItems()
        || (!has(Trait.TIMESTAMP) && workflow.amount() == workflow.correctedAmount());
  }

  Ballot.Editable editable(RunEvent.ApprovalRequested request) {
    List<String> asked = request.terms().orElseThrow().rules();
    if (workflow.isHttp() || request.arguments().isEmpty()) {
      return Ballot.Editable.NOTHING;
    }
    if (asked.contains(VoteRule.CALL) && has(Trait.FIXED_ARGUMENTS)) {
      return Ballot.Editable.NO_FIELD;
    }
    return asked.contains(VoteRule.CALL) || asked.contains(VoteRule.TASK)
        ? Ballot.Editable.AMOUNT
        : Ballot.Editable.EVERYTHING;
  }

  /** Votes that do not suffice when their call asks again stay void if the terms ease later. */
  void noteLapsedApprovals(TaskAttempt attempt) {
    attempt.approvals.forEach(
        (rule, given) ->
            given.hasLapsed |=
                votes().findDemanded(rule).filter(it -> !given.hasQuorum(it)).isPresent());
  }

  boolean mayAsk(String rule, TaskAttempt attempt) {
    Ballot given = attempt.approvals.get(rule);
    if (given != null) {
      // Stricter terms may ask the same people again.
      return given.hasLapsed
          || votes()
              .findDemanded(rule)
              .map(it -> !given.terms.satisfies(it))
              .orElse(!given.statedUnder.equals(rules))
          || (given.wasShared() && !given.statedUnder.equals(rules));
    }
    return switch (rule) {
      case VoteRule.TOOL ->
          due(attempt).contains(rule)
              && !(rules.grants(attempt.amount)
                  && due(attempt).size() == 1
                  && !attempt.refund.wasOverruled
                  && attempt.refund.writes.isEmpty());
      case VoteRule.POLICY, VoteRule.CALL -> due(attempt).contains(rule);
      case VoteRule.DECIDED_BEFORE ->
          (attempt.refund.wasOverruled
                  && (has(Trait.TIMESTAMP)
                      || !attempt.refund.approvedAmount.equals(Optional.of(attempt.amount))))
              || ((has(Trait.EQUAL_ITEMS) || (repairs > 0 && !has(Trait.IDENTITY)))
                  && attempts.stream().anyMatch(it -> it.refund.wasOverruled));
      case VoteRule.REPEAT, VoteRule.AGENT_REPEAT ->
          attempt.refund.writes.stream().anyMatch(it -> mayDoubtRepeat(it, attempt))
              // The run cannot tell to which of two equal items an unanswered call belongs.
              || (((has(Trait.EQUAL_ITEMS)
                          && (isAgent()
                              || attempts.stream().anyMatch(TaskAttempt::leavesEarlierKept)))
                      || mayMistakeItems())
                  && repairs > 0
                  && attempts.stream().anyMatch(it -> !it.refund.writes.isEmpty()));
      case VoteRule.TASK -> true;
      case String _ when rule.startsWith(VoteRule.IDENTITY) -> !attempt.refund.writes.isEmpty();
      default -> repairs > 0 && workflow.sender() == RefundWorkflow.Sender.REVIEWED_TOOL;
    };
  }

  /** A workflow's own retry runs unattended if only the time in its arguments has changed. */
  private boolean mayDoubtRepeat(Write earlier, TaskAttempt attempt) {
    if (earlier.wasInheritedOpen) {
      return true;
    }
    return earlier.knowledge != Knowledge.FAILED
        && !has(Trait.READS)
        && (earlier.amount() != attempt.amount
            || (isAgent() && repairs > 0 && workflow.layer() == RefundWorkflow.Layer.CHANGING_TRY)
            || (earlier.by.repairs < repairs
                && (has(Trait.TIMESTAMP)
                    || earlier.mayBeRepeated
                    || earlier.knowledge != Knowledge.MADE)));
  }

  private List<String> due(TaskAttempt attempt) {
    return Stream.of(VoteRule.TOOL, VoteRule.POLICY, VoteRule.CALL)
        .filter(it -> votes().findDemanded(it).isPresent())
        .filter(it -> !it.equals(VoteRule.POLICY) || attempt.amount > RefundRules.SMALL)
        .filter(
            it ->
                !it.equals(VoteRule.CALL)
                    || workflow.sender() == RefundWorkflow.Sender.APPROVED_TOOL)
        .toList();
  }

  /** The requester of a run learns of an edit from the run's view. */
  void checkEditTold(DecidedInput decided) {
    if (decided.input() instanceof RunInput.Decided vote
        && !decided.edits().contains(vote.approvalId())) {
      verdict.report(Violation.Rule.NOTHING_UNEXPLAINED, "edit-not-told", decided.input());
    }
  }

  void checkPermission(TaskAttempt attempt) {
    if (attempt.isDenied
        || attempt.refund.isRejected
        || (canMatchItems() && (attempt.refund.needsPerson || attempt.overridesEdit()))) {
      verdict.forbid(
          attempt.refund.edit.isPresent() ? "decision-overruled" : "rejection-forgotten", attempt);
    }

    if (attempt.amount > rules.ceiling()) {
      verdict.forbid("sent-above-ceiling", attempt);
    }
    for (String rule : due(attempt)) {
      Ballot given = attempt.approvals.get(rule);
      if (!(rule.equals(VoteRule.TOOL) && attempt.usedGrant)
          && (given == null || !given.hasQuorum(votes().findDemanded(rule).orElseThrow()))) {
        verdict.forbid(
            given == null ? "sent-unapproved" : "sent-on-old-terms", attempt + ", needs " + rule);
      }
    }
  }

  private VoteRule votes() {
    return new VoteRule(workflow, rules, verdict);
  }

  private boolean has(Trait trait) {
    return workflow.traits().contains(trait);
  }

  private boolean isAgent() {
    return workflow.sender() == RefundWorkflow.Sender.AGENT;
  }
}
