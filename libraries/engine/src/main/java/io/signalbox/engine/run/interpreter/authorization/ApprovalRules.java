package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.approval.ApprovalTerms;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ApprovalView.Claimed;
import io.signalbox.protocol.run.ApprovalView.Delegation;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules that determine who may decide an approval. All methods are pure. */
public final class ApprovalRules {
  private ApprovalRules() {}

  /**
   * Returns a refusal if the principal may not decide now. The single user of local mode holds
   * every role and may decide their own requests; otherwise a single-user installation could never
   * continue (decision 0003).
   */
  public static Optional<Refusal> checkMayDecide(
      ApprovalView approval, Principal principal, Instant now) {
    Optional<Refusal> ineligible = checkEligible(approval, principal);
    if (ineligible.isPresent()) {
      return ineligible;
    }
    Optional<Claimed> claim = activeClaim(approval, now).filter(it -> !principal.matches(it.by()));
    if (claim.isPresent()) {
      return Optional.of(
          new Refusal.Conflict(
                  "%s has claimed %s until %s."
                      .formatted(claim.get().by(), approval.id(), claim.get().until()))
              .withCode(ErrorCode.APPROVAL_CONFLICT));
    }
    return checkNotVoted(approval, principal);
  }

  /** Returns a refusal if the principal is not eligible to decide at all. */
  public static Optional<Refusal> checkEligible(ApprovalView approval, Principal principal) {
    if (principal.localAdmin()) {
      return Optional.empty();
    }
    if (Owner.isSame(principal.id(), approval.requestedBy())) {
      return notAllowed("The requester may not decide on its own request.", "approval-four-eyes");
    }
    List<String> barred = approval.termsOrDefault().neverBy();
    if (barred.stream().anyMatch(principal::matches)
        || principal.caller().peopleNames().stream()
            .anyMatch(
                it -> Owner.isSame(it, approval.requestedBy()) || Owner.isAmong(it, barred))) {
      return notAllowed(
          principal.id()
              + " is excluded from deciding on this request. That applies to the people whom the request excludes, such as the authors of a change, to whoever caused the run, and to keys that act for them. Ask another approver.",
          "approval-four-eyes");
    }
    if (approval.quorum() > 1 && principal.membership().keyIssuer().isPresent()) {
      return notAllowed(
          "A key that a lead has issued has no vote in a quorum. Decide with your own credential.",
          "approval-one-voice");
    }
    if (approval.approvers().stream().noneMatch(principal::matches)
        && delegator(approval, principal).isEmpty()) {
      String approvers = String.join(", ", approval.approvers());
      String detail = principal.id() + " is not one of the approvers " + approvers + ".";
      return notAllowed(detail, "approval-approvers");
    }
    return Optional.empty();
  }

  /** Each person has one vote. An approver and their delegate share one vote. */
  private static Optional<Refusal> checkNotVoted(ApprovalView approval, Principal principal) {
    // Once a lowered quorum is met, any voter may confirm their vote to release the call.
    if (approval.approvals() < approval.quorum()
        && approval.decisions().stream()
            .anyMatch(
                vote -> principal.matches(vote.by()) && approval.appliesToCurrentArguments(vote))) {
      return notAllowed(principal.id() + " has voted already.", "approval-one-voice");
    }
    for (Delegation it : approval.delegated()) {
      if (principal.matches(it.by()) && !principal.localAdmin()) {
        return notAllowed(
            principal.id() + " has delegated the decision to " + it.to() + ".",
            "approval-one-voice");
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the approvers whose votes and delegations still count under new terms. A delegation,
   * and a vote of release 0.6, records no role, so it relies on all roles.
   */
  static List<String> keptVoters(
      ApprovalView approval, List<String> approvers, ApprovalTerms terms, TenantRoles roles) {
    List<String> voided = new ArrayList<>(voidedByOffboarding(approval, roles));
    if (!terms.acceptsChannelOf(approval.termsOrDefault().team())) {
      // The request has passed to rules that a team's channel cannot answer.
      approval.decisions().stream()
          .filter(it -> it.via().flatMap(ApprovalRules::teamInNameOf).isPresent())
          .forEach(it -> voided.add(it.approver()));
    }
    boolean keepsRoles =
        approval.approvers().stream()
            .allMatch(it -> !it.startsWith("role:") || approvers.contains(it));
    List<String> delegators = approval.delegated().stream().map(Delegation::by).toList();
    return Stream.concat(
            approval.decisions().stream().map(ApprovalView.Vote::approver), delegators.stream())
        .filter(
            it ->
                Owner.isAmong(it, approvers)
                    || approval.rolesVotedBy(it).anyMatch(approvers::contains)
                    || (keepsRoles && !Owner.isAmong(it, approval.approvers())))
        .filter(
            it ->
                // Only the local administrator can have voted despite an existing bar.
                (!Owner.isAmong(it, terms.neverBy())
                        || Owner.isAmong(it, approval.termsOrDefault().neverBy()))
                    && (terms.delegable() || !delegators.contains(it)))
        .filter(it -> !hasLeft(it, approval, approvers, roles.teams()) && !voided.contains(it))
        .distinct()
        .toList();
  }

  private static Optional<String> teamInNameOf(String via) {
    return StoredSecret.teamOf(via.substring(via.indexOf(':') + 1));
  }

  /** Refuses a decision through a team's channel, unless only that team's rules ask. */
  public static Optional<Refusal> checkChannel(ApprovalView approval, RunInput.Decided vote) {
    return approval.termsOrDefault().acceptsChannelOf(vote.channelTeam())
        ? Optional.empty()
        : notAllowed(
            "A team's channel answers only that team's own policies and tools. Decide this request in the console.",
            "approval-channel");
  }

  /** Returns the approvers whose vote or delegation involves a person who is offboarded. */
  static List<String> voidedByOffboarding(ApprovalView approval, TenantRoles roles) {
    Stream<String> voters =
        approval.decisions().stream()
            .filter(it -> it.decision().equals("approve"))
            .filter(it -> roles.isOffboarded(it.by()) || roles.isOffboarded(it.approver()))
            .map(ApprovalView.Vote::approver);
    Stream<String> delegators =
        approval.delegated().stream()
            .filter(it -> roles.isOffboarded(it.by()) || roles.isOffboarded(it.to()))
            .map(Delegation::by);
    return Stream.concat(voters, delegators).toList();
  }

  /** Returns whether a voter has left every team for which the vote can count. */
  static boolean hasLeft(String voter, ApprovalView approval, List<String> approvers, Teams teams) {
    List<String> recorded = approval.rolesVotedBy(voter).toList();
    List<String> roles =
        approvers.stream()
            .filter(it -> recorded.isEmpty() ? it.startsWith("role:") : recorded.contains(it))
            .toList();
    return !Owner.isAmong(voter, approvers)
        && !roles.isEmpty()
        && roles.stream().allMatch(it -> teams.hasLost(voter, it.substring("role:".length())));
  }

  /**
   * Returns the roles that a vote records. A vote without any relies on all that are asked, so that
   * of the local administrator records its own role if it has none of them.
   */
  public static Optional<List<String>> rolesOfVote(
      ApprovalView approval, Principal voter, Teams teams) {
    return voter.localAdmin() && hasLeft(voter.id(), approval, approval.approvers(), teams)
        ? Optional.of(List.of("role:" + Role.ADMIN))
        : approval.rolesOf(voter);
  }

  /** Refuses a vote or a delegation of this approver that the next revision would void. */
  public static Optional<Refusal> checkCounts(ApprovalView approval, String approver, Teams teams) {
    return hasLeft(approver, approval, approval.approvers(), teams)
        ? notAllowed(
            "%s has none of the roles %s, so a vote in that name would not count. One of these approvers has to decide."
                .formatted(approver, String.join(", ", approval.approvers())),
            "approval-approvers")
        : Optional.empty();
  }

  /**
   * Refuses a decision that answers another request than the open one. Clients of earlier releases
   * name a request by its time and the hash of its arguments, and so must ours if it has no number.
   */
  public static Optional<Refusal> checkShown(ApprovalView approval, RunInput.Decided vote) {
    String reason;
    if (vote.argumentsHash().isPresent()
        && !vote.argumentsHash().equals(approval.argumentsHash())) {
      reason = "The arguments have been changed since this decision was requested.";
    } else if (vote.request().filter(it -> it != approval.number()).isPresent()
        || vote.requestedAt().filter(it -> !it.equals(approval.requestedAt())).isPresent()) {
      reason =
          "The request that this decision answers is no longer open, and the call needs another approval.";
    } else {
      return Optional.empty();
    }
    String detail = reason + " Review " + approval.id() + " again.";
    return Optional.of(new Refusal.Conflict(detail).withCode(ErrorCode.APPROVAL_CONFLICT));
  }

  /** Refuses an edit of an argument that the call's own approval does not offer. */
  public static Optional<Refusal> checkOffered(ApprovalView approval, RunInput.Decided vote) {
    List<ValidationError> errors =
        vote.arguments().stream()
            .flatMap(approval::fixedArgumentsChangedIn)
            .map(it -> new ValidationError("/arguments/" + it, "cannot be changed"))
            .toList();
    JsonNode editable = approval.details().path(ApprovalView.EDITABLE_FIELD);
    return refuseArguments(
        editable.isEmpty()
            ? "This approval allows no change to the arguments."
            : "Only these arguments can be changed: " + editable + ".",
        errors);
  }

  /** Refuses a decision if its arguments have errors. */
  public static Optional<Refusal> refuseArguments(String detail, List<ValidationError> errors) {
    return errors.isEmpty()
        ? Optional.empty()
        : Optional.of(new Refusal.Invalid(detail, errors).withCode(ErrorCode.ARGUMENTS_INVALID));
  }

  static boolean hasFixedArguments(ToolDefinition tool) {
    return tool.confirm() || ClientTool.runsInClient(tool);
  }

  /** Refuses an edit of a call that the end user confirms or runs. */
  public static Optional<Refusal> checkEditable(
      ApprovalView approval, ToolDefinition tool, RunInput.Decided vote) {
    boolean isSeenBySender =
        hasFixedArguments(tool)
            || approval.termsOrDefault().granted().contains(RunEvent.CallHeld.CONFIRMATION_RULE);
    return isSeenBySender && !vote.arguments().equals(approval.arguments())
        ? Optional.of(
            new Refusal.Invalid(
                "The end user confirms or runs this call with exactly these arguments. Approve it as it is, or reject it.",
                List.of(new ValidationError("/arguments", "cannot be changed for this tool"))))
        : Optional.empty();
  }

  /** Returns the approver who delegated the decision to this principal, if any. */
  public static Optional<String> delegator(ApprovalView approval, Principal principal) {
    return approval.delegated().stream()
        .filter(it -> principal.matches(it.to()))
        .map(Delegation::by)
        .findFirst();
  }

  /** Returns the unexpired claim on the approval, if any. */
  public static Optional<Claimed> activeClaim(ApprovalView approval, Instant now) {
    return approval.claim().filter(it -> it.until().isAfter(now));
  }

  private static Optional<Refusal> notAllowed(String reason, String rule) {
    return Optional.of(new Refusal.NotAllowed(reason, rule));
  }

  /** An approval can expire after some votes, so only a rejection names a person. */
  public static String rejectionReason(ApprovalView approval) {
    for (var vote : approval.decisions()) {
      if (vote.decision().equals("reject")) {
        String reason = vote.reason().orElse("");
        return vote.by() + " rejected it" + (reason.isBlank() ? "" : ": " + reason);
      }
    }
    return "the approval " + approval.id() + " is " + approval.status();
  }
}
