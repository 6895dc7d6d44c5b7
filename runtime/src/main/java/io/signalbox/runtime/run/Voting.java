package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.ArgumentFit;
import io.signalbox.runtime.definition.Hashes;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.run.Interpreter.Decision;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Handles the actions of approvers: deciding, editing arguments, claiming and delegating. */
final class Voting {
  private final Deciding turn;

  Voting(Deciding turn) {
    this.turn = turn;
  }

  /** An open approval and the task execution that waits for it. */
  private record Open(Activation a, ApprovalView approval) {}

  Decision decided(Stimulus.Decided d) {
    return with(
        d.approvalId(),
        open -> {
          ApprovalView approval = open.approval();
          Optional<Refusal> no =
              word(d)
                  .or(() -> Approvals.objection(approval, d.by(), turn.now))
                  .or(() -> unseen(approval, d))
                  .or(() -> wordless(approval, d))
                  .or(() -> edited(open, d));
          if (no.isPresent()) {
            return Decision.no(no.get());
          }
          vote(open, d);
          turn.ready(open.a().id());
          return turn.drive();
        });
  }

  Decision handled(Stimulus.Handled h) {
    return with(
        h.approvalId(),
        open ->
            Approvals.stranger(open.approval(), h.by())
                .map(Decision::no)
                .orElseGet(() -> handle(open, h)));
  }

  private Decision with(String approvalId, Function<Open, Decision> what) {
    Optional<Open> found =
        turn.state().live().values().stream()
            .filter(
                a -> a.work() instanceof Work.Approving w && w.approval().id().equals(approvalId))
            .map(a -> new Open(a, ((Work.Approving) a.work()).approval()))
            .findFirst();
    if (found.isEmpty()) {
      return Decision.no(
          asked(approvalId)
              ? new Refusal.Conflict("Approval " + approvalId + " is decided already.")
                  .withCode(ErrorCode.APPROVAL_CONFLICT)
              : new Refusal.NotFound("There is no approval " + approvalId + ".")
                  .withCode(ErrorCode.APPROVAL_NOT_FOUND));
    }
    ApprovalView approval = found.get().approval();
    if (!approval.status().equals("open")) {
      return conflict("Approval " + approvalId + " is " + approval.status() + " already.");
    }
    if (approval.expires().map(at -> !at.isAfter(turn.now)).orElse(false)) {
      return conflict("Approval " + approvalId + " has expired.");
    }
    return what.apply(found.get());
  }

  /**
   * An id contains the number of the requesting execution, so a smaller number belongs to the
   * history.
   */
  private boolean asked(String approvalId) {
    String number = approvalId.substring(approvalId.lastIndexOf('-') + 1);
    try {
      return Long.parseLong(number) < turn.nextSeq();
    } catch (NumberFormatException e) {
      return false;
    }
  }

  // Deciding

  private static Optional<Refusal> word(Stimulus.Decided d) {
    return d.decision().equals("approve") || d.decision().equals("reject")
        ? Optional.empty()
        : Optional.of(
            invalid(
                "The decision is neither approve nor reject.",
                "/decision",
                "must be approve or reject"));
  }

  /** An approval only applies to the arguments that the approver saw. */
  private static Optional<Refusal> unseen(ApprovalView approval, Stimulus.Decided d) {
    return d.argumentsHash().isEmpty() || d.argumentsHash().equals(approval.argumentsHash())
        ? Optional.empty()
        : Optional.of(
            new Refusal.Conflict(
                    "The arguments have been changed since this decision was requested. Review "
                        + approval.id()
                        + " again.")
                .withCode(ErrorCode.APPROVAL_CONFLICT));
  }

  private static Optional<Refusal> wordless(ApprovalView approval, Stimulus.Decided d) {
    boolean silent = d.reason().map(String::isBlank).orElse(true);
    return approval.bound().reasonRequired() && silent
        ? Optional.of(
            invalid("A decision on this approval needs a reason.", "/reason", "is required"))
        : Optional.empty();
  }

  /** Edited arguments must match the tool's schema and pass the policies. */
  private Optional<Refusal> edited(Open open, Stimulus.Decided d) {
    if (d.arguments().isEmpty()) {
      return Optional.empty();
    }
    if (open.approval().tool().isEmpty() || !d.decision().equals("approve")) {
      return Optional.of(
          invalid(
              "The arguments cannot be changed with this decision.",
              "/arguments",
              "only the approval of a tool call can change its arguments"));
    }
    String name = open.approval().tool().get();
    ToolDefinition tool = turn.rules.tool(name).orElse(null);
    if (tool == null) {
      return Optional.of(
          new Refusal.Conflict("There is no tool " + name + " any more.")
              .withCode(ErrorCode.TOOL_NOT_FOUND));
    }
    List<Fault> faults = ArgumentFit.faults(tool.parameters(), d.arguments().get(), "/arguments");
    if (!faults.isEmpty()) {
      return Optional.of(
          new Refusal.Invalid("The changed arguments do not fit the tool " + name + ".", faults)
              .withCode(ErrorCode.ARGUMENTS_INVALID));
    }
    // Further approvals that the edited arguments need are requested after this one is settled.
    return turn.judging.again(open.a(), name, d.arguments().get(), Set.of())
            instanceof Verdict.Refused no
        ? Optional.of(new Refusal.NotAllowed(no.why(), no.rule()))
        : Optional.empty();
  }

  private void vote(Open open, Stimulus.Decided d) {
    ApprovalView approval = open.approval();
    // Identical arguments are not an edit, so earlier votes still count.
    Optional<JsonNode> changed =
        d.arguments().filter(it -> !Optional.of(it).equals(approval.arguments()));
    Optional<String> hash = changed.map(Hashes::of).or(approval::argumentsHash);
    Vote vote =
        new Vote(
            d.decision(),
            d.by().id(),
            d.reason(),
            turn.now,
            hash,
            d.via(),
            approval.approvers().stream().anyMatch(d.by()::matches)
                ? Optional.empty()
                : Approvals.delegator(approval, d.by()));
    long before = changed.isPresent() ? 0 : approval.approvals();
    boolean settled = vote.decision().equals("reject") || before + 1 >= approval.quorum();
    turn.record(
        new Fact.ApprovalDecided(
            open.a().id(), open.a().task(), approval.id(), vote, settled, changed));
  }

  // Claiming and delegating

  private Decision handle(Open open, Stimulus.Handled h) {
    Activation a = open.a();
    ApprovalView approval = open.approval();
    Optional<ApprovalView.Claimed> claim = Approvals.claim(approval, turn.now);
    boolean others = claim.map(it -> !it.by().equals(h.by().id())).orElse(false);
    switch (h.how()) {
      case CLAIM -> {
        if (others) {
          return conflict(
              claim.get().by()
                  + " has already claimed this approval until "
                  + claim.get().until()
                  + ".");
        }
        turn.record(
            new Fact.ApprovalClaimed(
                a.id(),
                a.task(),
                approval.id(),
                h.by().id(),
                turn.now.plus(turn.bounds.limits().claim())));
      }
      case RELEASE -> {
        if (claim.isEmpty() || others) {
          return conflict("Approval " + approval.id() + " is not claimed by " + h.by().id() + ".");
        }
        turn.record(new Fact.ApprovalReleased(a.id(), a.task(), approval.id(), h.by().id()));
      }
      case DELEGATE -> {
        Optional<Refusal> no = undelegable(approval, h);
        if (no.isPresent()) {
          return Decision.no(no.get());
        }
        turn.record(
            new Fact.ApprovalDelegated(
                a.id(), a.task(), approval.id(), h.by().id(), h.to().orElseThrow(), h.reason()));
      }
    }
    return turn.drive();
  }

  private Optional<Refusal> undelegable(ApprovalView approval, Stimulus.Handled h) {
    String to = h.to().orElse("");
    if (!approval.bound().delegable()) {
      return Optional.of(
          new Refusal.NotAllowed("This approval cannot be delegated.", "approval-delegable"));
    }
    if (!to.matches("user:\\S{1,128}")) {
      return Optional.of(invalid("The delegate is not a valid user.", "/to", "must be user:ID"));
    }
    if (approval.approvers().stream().noneMatch(h.by()::matches) && !h.by().localAdmin()) {
      return Optional.of(
          new Refusal.NotAllowed(
              "A delegate cannot delegate the approval again.", "approval-delegable"));
    }
    if (to.equals(approval.requestedBy())
        || approval.bound().neverBy().contains(to)
        || to.equals(h.by().id())) {
      return Optional.of(
          new Refusal.NotAllowed(to + " may not decide on this request.", "approval-four-eyes"));
    }
    return Approvals.objection(approval, h.by(), turn.now)
        .or(
            () ->
                approval.delegated().size() >= turn.bounds.limits().delegations()
                    ? Optional.of(
                        new Refusal.Conflict("This approval has been delegated too often.")
                            .withCode(ErrorCode.LIMIT_EXCEEDED))
                    : Optional.empty());
  }

  private static Decision conflict(String why) {
    return Decision.no(new Refusal.Conflict(why).withCode(ErrorCode.APPROVAL_CONFLICT));
  }

  private static Refusal invalid(String why, String pointer, String message) {
    return new Refusal.Invalid(why, List.of(new Fault(pointer, message)));
  }
}
