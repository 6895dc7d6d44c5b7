package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.approval.Terms;
import io.signalbox.protocol.run.ApprovalView.Claimed;
import io.signalbox.protocol.run.ApprovalView.Delegation;
import io.signalbox.protocol.run.ApprovalView.Vote;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Applies events to an approval, for both the run and the views. All methods are pure and total.
 */
public final class ApprovalFacts {
  private ApprovalFacts() {}

  /** Returns a newly requested approval. */
  public static ApprovalView asked(Fact.ApprovalRequested f, String run, Instant at) {
    return new ApprovalView(
        f.approvalId(),
        run,
        f.task(),
        "open",
        f.title(),
        f.details(),
        f.tool(),
        f.arguments(),
        f.argumentsHash(),
        f.risk(),
        f.requestedBy(),
        f.approvers(),
        f.quorum(),
        at,
        f.expires(),
        f.escalate(),
        0,
        List.of(),
        f.terms(),
        Optional.empty(),
        Optional.empty());
  }

  public static ApprovalView escalated(ApprovalView v, Fact.ApprovalEscalated f) {
    Change change = new Change(v);
    change.approvers = joined(v.approvers(), f.to());
    change.escalated = f.step();
    // An escalation ends the current claim.
    change.claim = Optional.empty();
    return change.made();
  }

  /** Applies a vote. If it edits the arguments, earlier votes no longer count. */
  public static ApprovalView voted(ApprovalView v, Fact.ApprovalDecided f) {
    Change change = new Change(v);
    change.decisions = joined(v.decisions(), List.of(f.vote()));
    if (f.arguments().isPresent()) {
      change.arguments = f.arguments();
      change.argumentsHash = f.vote().argumentsHash();
      // Earlier approvals by others were for different arguments.
      change.terms = v.terms().map(Terms::alone);
    }
    if (f.settled()) {
      change.status = f.vote().decision().equals("approve") ? "approved" : "rejected";
    }
    change.claim = Optional.empty();
    return change.made();
  }

  public static ApprovalView claimed(ApprovalView v, Fact.ApprovalClaimed f) {
    Change change = new Change(v);
    change.claim = Optional.of(new Claimed(f.by(), f.until()));
    return change.made();
  }

  public static ApprovalView released(ApprovalView v) {
    Change change = new Change(v);
    change.claim = Optional.empty();
    return change.made();
  }

  public static ApprovalView delegated(ApprovalView v, Fact.ApprovalDelegated f) {
    Change change = new Change(v);
    change.delegations =
        Optional.of(joined(v.delegated(), List.of(new Delegation(f.by(), f.to(), f.reason()))));
    change.claim = Optional.empty();
    return change.made();
  }

  /** Returns a copy with another status. */
  public static ApprovalView with(ApprovalView v, String status) {
    Change change = new Change(v);
    change.status = status;
    return change.made();
  }

  /** Returns a copy with the id of its run. */
  public static ApprovalView of(ApprovalView v, String run) {
    Change change = new Change(v);
    change.run = run;
    return change.made();
  }

  private static <T> List<T> joined(List<T> one, List<T> other) {
    List<T> all = new ArrayList<>(one);
    all.addAll(other);
    return all;
  }

  /** Copies a view and changes the fields that can vary over time. */
  private static final class Change {
    private final ApprovalView v;
    private String run;
    private String status;
    private Optional<JsonNode> arguments;
    private Optional<String> argumentsHash;
    private List<String> approvers;
    private int escalated;
    private List<Vote> decisions;
    private Optional<Terms> terms;
    private Optional<Claimed> claim;
    private Optional<List<Delegation>> delegations;

    Change(ApprovalView v) {
      this.v = v;
      this.run = v.run();
      this.status = v.status();
      this.arguments = v.arguments();
      this.argumentsHash = v.argumentsHash();
      this.approvers = v.approvers();
      this.escalated = v.escalated();
      this.decisions = v.decisions();
      this.terms = v.terms();
      this.claim = v.claim();
      this.delegations = v.delegations();
    }

    ApprovalView made() {
      return new ApprovalView(
          v.id(),
          run,
          v.task(),
          status,
          v.title(),
          v.details(),
          v.tool(),
          arguments,
          argumentsHash,
          v.risk(),
          v.requestedBy(),
          approvers,
          v.quorum(),
          v.requestedAt(),
          v.expires(),
          v.escalate(),
          escalated,
          decisions,
          terms,
          claim,
          delegations);
    }
  }
}
