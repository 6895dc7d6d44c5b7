package io.signalbox.engine.run.interpreter.hold;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Longs;
import io.signalbox.engine.definition.ArgumentSchemaValidator;
import io.signalbox.engine.definition.EditableData;
import io.signalbox.engine.definition.JsonHashes;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRequester;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRules;
import io.signalbox.engine.run.interpreter.authorization.HeldArgumentCheck;
import io.signalbox.engine.run.interpreter.authorization.JobRepeatHandler;
import io.signalbox.engine.run.interpreter.authorization.LocalCallHandler;
import io.signalbox.engine.run.interpreter.authorization.ToolCallAuthorizer;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.task.RejectionGuard;
import io.signalbox.engine.run.state.ApprovalEventApplier;
import io.signalbox.engine.run.state.LocalCallHolds;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.approval.ItemAnswer;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Vote;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.text.credential.CredentialMasker;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/** Handles the actions of approvers: deciding, editing arguments, claiming and delegating. */
public record ApprovalVoteHandler(
    DecisionContext context, ToolCallAuthorizer policies, LocalCallHandler localCalls) {
  /** An open approval and the task execution that waits for it. */
  private record OpenApproval(TaskExecution execution, ApprovalView approval) {}

  public Optional<Refusal> onDecision(RunInput.Decided sent) {
    return withOpenApproval(
        sent.approvalId(),
        open -> {
          ApprovalView approval = open.approval();
          // The approver edited the arguments as they were shown, with their credentials masked.
          Optional<JsonNode> edited =
              sent.arguments()
                  .flatMap(it -> CredentialMasker.restore(it, approval.arguments().orElse(it)));
          if (sent.arguments().isPresent() && edited.isEmpty()) {
            return Optional.of(
                invalid(
                    "A changed value still contains __masked__. Leave that value as it was shown, or write it in full.",
                    "/arguments",
                    "must not contain a mask in a changed value"));
          }
          RunInput.Decided vote = sent.withArguments(edited);
          Optional<Refusal> refusal =
              checkDecision(vote)
                  .or(() -> ApprovalRules.checkChannel(approval, vote))
                  .or(() -> ApprovalRules.checkMayDecide(approval, vote.by(), context.now()))
                  .or(() -> ApprovalRules.checkShown(approval, vote))
                  .or(() -> checkReason(approval, vote))
                  .or(() -> vote.items().flatMap(it -> checkItems(approval, vote.decision(), it)))
                  .or(() -> new JobRepeatHandler(context).checkEarlierCall(approval, vote))
                  .or(() -> checkRepaired(open, vote))
                  .or(() -> ApprovalRules.checkOffered(approval, vote))
                  .or(() -> checkEditedArguments(open, vote));
          return refusal.or(() -> vote(open, vote));
        });
  }

  public Optional<Refusal> onAction(RunInput.Handled action) {
    return withOpenApproval(
        action.approvalId(),
        open ->
            ApprovalRules.checkEligible(open.approval(), action.by())
                .or(() -> handle(open, action)));
  }

  /** Gives the open approvals the terms of the current rules, also while the run is suspended. */
  public void reviseAll() {
    if (context.state().index().externalWaits() > 0) {
      for (TaskExecution execution : context.state().live().values()) {
        if (execution.work() instanceof TaskState.Approving it) {
          new ApprovalRequester(context).revise(execution, it.approval());
          if (context.bytes() > 0 && context.isBatchFull()) {
            context.schedule(execution.id()); // Unfinished work brings another tick.
            return;
          }
        }
      }
    }
  }

  private Optional<Refusal> withOpenApproval(
      String approvalId, Function<OpenApproval, Optional<Refusal>> handler) {
    Optional<OpenApproval> found = findOpen(approvalId);
    if (found.isEmpty()) {
      if (wasRequested(approvalId)) {
        return conflict(
            "Approval "
                + approvalId
                + " is no longer open. It was decided, has expired or was withdrawn.");
      }
      String detail = "There is no approval " + approvalId + ".";
      return Optional.of(new Refusal.NotFound(detail).withCode(ErrorCode.APPROVAL_NOT_FOUND));
    }
    ApprovalView approval = found.get().approval();
    if (!approval.status().equals("open")) {
      return conflict("Approval " + approvalId + " is " + approval.status() + " already.");
    }
    if (approval.expires().map(at -> !at.isAfter(context.now())).orElse(false)) {
      return conflict("Approval " + approvalId + " has expired.");
    }
    new ApprovalRequester(context).revise(found.get().execution(), approval);
    return handler.apply(findOpen(approvalId).orElseThrow());
  }

  private Optional<OpenApproval> findOpen(String id) {
    for (TaskExecution execution : context.state().live().values()) {
      if (execution.work() instanceof TaskState.Approving(ApprovalView it) && it.id().equals(id)) {
        return Optional.of(new OpenApproval(execution, it));
      }
    }
    return Optional.empty();
  }

  /**
   * An id contains the number of the requesting execution, so a smaller number belongs to the
   * history.
   */
  private boolean wasRequested(String approvalId) {
    Long number = Longs.tryParse(approvalId.substring(approvalId.lastIndexOf('-') + 1));
    return number != null && number < context.nextSeq();
  }

  // Deciding

  private static Optional<Refusal> checkDecision(RunInput.Decided vote) {
    if (vote.decision().equals("approve") || vote.decision().equals("reject")) {
      return Optional.empty();
    }
    String detail = "The decision is neither approve nor reject.";
    return Optional.of(invalid(detail, "/decision", "must be approve or reject"));
  }

  private static Optional<Refusal> checkReason(ApprovalView approval, RunInput.Decided vote) {
    boolean reasonMissing = vote.reason().map(String::isBlank).orElse(true);
    return approval.termsOrDefault().reasonRequired() && reasonMissing
        ? Optional.of(
            invalid("A decision on this approval needs a reason.", "/reason", "is required"))
        : Optional.empty();
  }

  /** An approval covers every item, so a workflow that reads only the decision stays safe. */
  private static Optional<Refusal> checkItems(
      ApprovalView approval, String decision, List<ItemAnswer> answers) {
    int count = approval.termsOrDefault().items().orElse(0);
    if (count == 0 || answers.size() != count) {
      String detail =
          "The request has %d items, and the decision answers %d.".formatted(count, answers.size());
      return Optional.of(
          invalid(detail, "/items", "must have one answer for each item, or be left out"));
    }
    return decision.equals("approve") && !answers.stream().allMatch(ItemAnswer::approves)
        ? Optional.of(
            invalid(
                "A decision that rejects an item cannot approve the request.",
                "/decision",
                "must be reject"))
        : Optional.empty();
  }

  /** A decision without answers applies to every item. */
  private static Optional<List<ItemAnswer>> answersOf(
      ApprovalView approval, RunInput.Decided vote) {
    var same = new ItemAnswer(vote.decision(), Optional.empty());
    return vote.items()
        .or(() -> approval.termsOrDefault().items().map(it -> Collections.nCopies(it, same)));
  }

  /** A call that is held for repair could only fail if it were approved as it is. */
  private Optional<Refusal> checkRepaired(OpenApproval open, RunInput.Decided vote) {
    ApprovalView approval = open.approval();
    if ((vote.arguments().isPresent() && !vote.arguments().equals(approval.arguments()))
        || !vote.decision().equals("approve")
        || !isToolCall(approval)) {
      return Optional.empty();
    }
    Optional<JsonNode> schema =
        LocalCallHolds.isHold(open.execution())
            ? localCalls.schemaOf(open.execution())
            : approval
                .tool()
                .flatMap(context.rules()::tool)
                .filter(it -> it.approval().filter(ApprovalPolicy::repairArguments).isPresent())
                .map(ToolDefinition::parameters);
    if (schema.isEmpty() || approval.arguments().isEmpty()) {
      return Optional.empty();
    }
    String detail = "The arguments do not fit the tool's schema. Correct them, or reject the call.";
    return HeldArgumentCheck.describeErrors(schema.get(), approval.arguments().get())
        .flatMap(
            it ->
                ApprovalRules.refuseArguments(
                    detail, List.of(new ValidationError("/arguments", it))));
  }

  /**
   * Another call's target may equal a tool's name, and its arguments list the permitted secrets.
   */
  private static boolean isToolCall(ApprovalView approval) {
    return CallWait.of(approval).filter(it -> it.kind() == CallKind.TOOL).isPresent();
  }

  /** Edited arguments must match the tool's schema and pass the policies. */
  private Optional<Refusal> checkEditedArguments(OpenApproval open, RunInput.Decided vote) {
    if (open.approval().termsOrDefault().schema().isPresent()
        && vote.decision().equals("approve")) {
      return checkData(
          open.approval(), vote.arguments().or(open.approval()::arguments).orElseThrow());
    }
    if (vote.arguments().isEmpty()) {
      return Optional.empty();
    }
    if (!isToolCall(open.approval()) || !vote.decision().equals("approve")) {
      return Optional.of(
          invalid(
              "The arguments cannot be changed with this decision.",
              "/arguments",
              "can be changed only by approving a tool call, or a task that offers data"));
    }
    String name = open.approval().tool().get();
    JsonNode edited = vote.arguments().get();
    if (LocalCallHolds.isHold(open.execution())) {
      return checkEdit(
          name,
          localCalls.validateEdit(open.execution(), edited),
          () -> localCalls.decideEdit(open.execution(), edited));
    }
    ToolDefinition tool = policies.findTool(open.execution(), name).orElse(null);
    if (tool == null) {
      return Optional.of(
          new Refusal.Conflict("There is no tool " + name + " any more.")
              .withCode(ErrorCode.TOOL_NOT_FOUND));
    }
    return ApprovalRules.checkEditable(open.approval(), tool, vote)
        .or(
            () ->
                checkEdit(
                    name,
                    ArgumentSchemaValidator.validate(tool.parameters(), edited, "/arguments"),
                    () -> policies.decideAgain(open.execution(), name, edited, Set.of())));
  }

  /** Further approvals that the edited arguments need are requested after this one is settled. */
  private static Optional<Refusal> checkEdit(
      String tool, List<ValidationError> errors, Supplier<PolicyDecision> decision) {
    if (errors.isEmpty() && decision.get() instanceof PolicyDecision.Refused it) {
      String detail = "The request stays open, because the changed arguments are denied: ";
      return Optional.of(new Refusal.NotAllowed(detail + it.reason(), it.rule()));
    }
    return ApprovalRules.refuseArguments(
        "The changed arguments do not fit the tool " + tool + ".", errors);
  }

  /** Unchanged data is checked too, because the workflow may have left a required field empty. */
  private Optional<Refusal> checkData(ApprovalView approval, JsonNode data) {
    List<ValidationError> errors = EditableData.validate(approval, data);
    return ApprovalRules.refuseArguments(
        "The data does not fit the form. Correct it, or reject the request.",
        errors.isEmpty() ? new RejectionGuard(context).checkEdit(approval, data) : errors);
  }

  /** Records the vote, unless it is an approval that would be void at once. */
  private Optional<Refusal> vote(OpenApproval open, RunInput.Decided decided) {
    ApprovalView approval = open.approval();
    // Identical arguments are not an edit, so earlier votes still count.
    Optional<JsonNode> changed =
        decided.arguments().filter(it -> !Optional.of(it).equals(approval.arguments()));
    Optional<String> hash = changed.map(JsonHashes::of).or(approval::argumentsHash);
    var voter = decided.by();
    boolean isApprover = approval.approvers().stream().anyMatch(voter::matches);
    Vote vote =
        new Vote(
            decided.decision(),
            voter.id(),
            decided.reason(),
            context.now(),
            hash,
            decided.via(),
            isApprover ? Optional.empty() : ApprovalRules.delegator(approval, voter),
            changed.flatMap(it -> new RejectionGuard(context).findReturnedEdits(approval, it)),
            ApprovalRules.rolesOfVote(approval, voter, teams()),
            decided.earlierCall(),
            answersOf(approval, decided));
    long before = changed.isPresent() ? 0 : approval.approvals();
    boolean settled = vote.decision().equals("reject") || before + 1 >= approval.quorum();
    var event =
        new RunEvent.ApprovalDecided(
            open.execution().id(), open.execution().task(), approval.id(), vote, settled, changed);
    Optional<Refusal> refusal =
        ApprovalRules.checkCounts(
                ApprovalEventApplier.apply(approval, event), vote.approver(), teams())
            .filter(_ -> vote.decision().equals("approve"));
    if (refusal.isEmpty()) {
      context.record(event);
      context.schedule(open.execution().id());
    }
    return refusal;
  }

  private Teams teams() {
    return context.rules().accessRules().roles().teams();
  }

  // Claiming and delegating

  private Optional<Refusal> handle(OpenApproval open, RunInput.Handled action) {
    TaskExecution execution = open.execution();
    ApprovalView approval = open.approval();
    Optional<ApprovalView.Claimed> claim = ApprovalRules.activeClaim(approval, context.now());
    boolean claimedByOther = claim.map(it -> !it.by().equals(action.by().id())).orElse(false);
    switch (action.action()) {
      case CLAIM -> {
        if (claimedByOther) {
          var held = claim.get();
          return conflict(
              held.by() + " has already claimed this approval until " + held.until() + ".");
        }
        Instant until = context.now().plus(context.bounds().limits().claim());
        context.record(
            new RunEvent.ApprovalClaimed(
                execution.id(), execution.task(), approval.id(), action.by().id(), until));
      }
      case RELEASE -> {
        if (claim.isEmpty() || claimedByOther) {
          return conflict(
              "Approval " + approval.id() + " is not claimed by " + action.by().id() + ".");
        }
        context.record(
            new RunEvent.ApprovalReleased(
                execution.id(), execution.task(), approval.id(), action.by().id()));
      }
      case DELEGATE -> {
        Optional<Refusal> refusal = checkDelegation(approval, action);
        if (refusal.isPresent()) {
          return refusal;
        }
        context.record(
            new RunEvent.ApprovalDelegated(
                execution.id(),
                execution.task(),
                approval.id(),
                action.by().id(),
                action.to().orElseThrow(),
                action.reason()));
      }
    }
    return Optional.empty();
  }

  private Optional<Refusal> checkDelegation(ApprovalView approval, RunInput.Handled action) {
    String to = action.to().orElse("");
    if (!approval.termsOrDefault().delegable()) {
      return Optional.of(
          new Refusal.NotAllowed("This approval cannot be delegated.", "approval-delegable"));
    }
    if (!to.matches("user:\\S{1,128}")) {
      return Optional.of(invalid("The delegate is not a valid user.", "/to", "must be user:ID"));
    }
    if (approval.approvers().stream().noneMatch(action.by()::matches)
        && !action.by().localAdmin()) {
      return Optional.of(
          new Refusal.NotAllowed(
              "A delegate cannot delegate the approval again.", "approval-delegable"));
    }
    if (to.equals(approval.requestedBy())
        || approval.termsOrDefault().neverBy().contains(to)
        || to.equals(action.by().id())) {
      return Optional.of(
          new Refusal.NotAllowed(to + " may not decide on this request.", "approval-four-eyes"));
    }
    Optional<Refusal> refusal =
        ApprovalRules.checkMayDecide(approval, action.by(), context.now())
            .or(() -> ApprovalRules.checkCounts(approval, action.by().id(), teams()));
    if (refusal.isEmpty()
        && approval.delegated().size() >= context.bounds().limits().delegations()) {
      String detail = "This approval has been delegated too often.";
      return Optional.of(new Refusal.Conflict(detail).withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return refusal;
  }

  private static Optional<Refusal> conflict(String reason) {
    return Optional.of(new Refusal.Conflict(reason).withCode(ErrorCode.APPROVAL_CONFLICT));
  }

  private static Refusal invalid(String reason, String pointer, String message) {
    return new Refusal.Invalid(reason, List.of(new ValidationError(pointer, message)));
  }
}
