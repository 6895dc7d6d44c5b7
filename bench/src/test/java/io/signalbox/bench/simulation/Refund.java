package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What outlasts the attempts at one order's refund. */
final class Refund {
  final String order;
  final List<Write> writes = new ArrayList<>();
  final List<Edit> allEdits = new ArrayList<>();
  Optional<Edit> edit = Optional.empty();

  /** The edits that have their quorum and no later vote, by the amounts that they replace. */
  final Map<Integer, Integer> approvedEdits = new HashMap<>();

  /** The amounts that approval tasks have granted, by the amounts that they showed. */
  final Map<Integer, Integer> reviews = new HashMap<>();

  /** Whether a rejection or an edit has not been followed by a complete approval. */
  boolean needsPerson;

  boolean isRejected;
  boolean wasOverruled;
  boolean wasReviewRejected;

  /** The amount of the call's latest vote, if that has completed an approval. */
  Optional<Integer> approvedAmount = Optional.empty();

  Refund(String order) {
    this.order = order;
  }

  Optional<Write> findLatest(Knowledge knowledge) {
    return writes.reversed().stream().filter(it -> it.knowledge == knowledge).findFirst();
  }

  /** Gives a write, if it is this refund's, to another refund in exchange for those of that one. */
  void trade(Write write, Refund taker) {
    if (!equals(taker) && writes.remove(write)) {
      writes.addAll(taker.writes);
      taker.writes.clear();
      taker.writes.add(write);
    }
  }

  /** What the run has learnt about a write. A task that is told of a doubt may send it again. */
  enum Knowledge {
    OPEN,
    TOLD,
    MADE,
    FAILED
  }

  record Edit(int from, int to) {}

  /** The requests under one key. */
  static final class Write {
    final List<JsonNode> versions = new ArrayList<>();
    final int address;
    boolean isDoubted;
    boolean wasInheritedOpen;

    /** Whether a person or the policy {@code fail} has allowed another write in its place. */
    boolean mayBeRepeated;

    boolean wasChecked;

    /** The number of repairs at the latest request that repeated it. */
    int requestedAfter;

    /** Whether a proxy has answered, so that no operator is taken to have checked the write. */
    boolean endedAtProxy;

    /** Whether an operator has restarted a task since, and not merely let the run go on. */
    boolean wasRestarted;

    boolean wasKeptUnanswered;

    /** Whether its outcome came after the end of its task, which therefore has not completed. */
    boolean wasSettledLate;

    TaskAttempt by;
    Knowledge knowledge = Knowledge.OPEN;
    boolean awaitsPerson;
    boolean wasReferred;

    Write(JsonNode arguments, int address, TaskAttempt by) {
      this.address = address;
      this.versions.add(arguments);

      this.by = by;
    }

    void send(TaskAttempt attempt, JsonNode arguments) {
      wasChecked |= !by.equals(attempt);
      by = attempt;
      versions.add(arguments);
      wasReferred = false;
      wasRestarted = false;
      wasKeptUnanswered = false;
      endedAtProxy = false;
      knowledge = Knowledge.OPEN;
    }

    /** A person who retries is taken to have checked each write that they were asked about. */
    void onRunRetried(boolean restarts, boolean mayHaveMoved) {
      // Once another item has had its place, a checked request that got an error counts as failed.
      mayBeRepeated |= mayHaveMoved && wasRestarted && knowledge == Knowledge.TOLD && !endedAtProxy;
      awaitsPerson &= !wasReferred;
      wasRestarted |= restarts;
      wasKeptUnanswered =
          knowledge == Knowledge.OPEN || endedAtProxy || (wasKeptUnanswered && !restarts);
    }

    /** A person has looked the write up. If it was made, its settlement follows. */
    void resolve() {
      knowledge = Knowledge.FAILED;
      awaitsPerson = false;
      isDoubted = false;
      wasChecked = true;
    }

    /** A request that an operator has checked is matched only at its own position. */
    void passToNewChild(boolean mayHaveMoved, boolean startsAfresh) {
      mayBeRepeated |= startsAfresh && knowledge == Knowledge.MADE && !wasSettledLate;
      wasInheritedOpen |= knowledge == Knowledge.OPEN;
      mayBeRepeated |= mayHaveMoved && knowledge == Knowledge.TOLD && !endedAtProxy;
    }

    int amount() {
      return versions.getLast().path("amount").asInt();
    }
  }

  /** One execution of the paying task or of its review, or one call of the agent. */
  static final class TaskAttempt {
    final String run;
    final Refund refund;
    final int computed;
    final boolean followsObjection;
    final int repairs;
    final Map<String, Ballot> approvals = new HashMap<>();
    final Set<Integer> otherStarts = new HashSet<>();
    int amount;
    Optional<Integer> approvedAddress = Optional.empty();
    Optional<TaskAttempt> agentTask = Optional.empty();
    Optional<Voter> editor = Optional.empty();
    boolean isReview;
    boolean usedGrant;
    boolean mayRepeat;
    boolean keepsEarlier;
    boolean isDenied;
    boolean mayFail;
    boolean isCompleted;
    boolean isOver;

    TaskAttempt(String run, Refund refund, int computed, int repairs) {
      this.run = run;
      this.refund = refund;
      this.computed = computed;
      this.followsObjection = refund.needsPerson;
      this.amount = computed;
      this.repairs = repairs;
    }

    void allowOtherStarts() {
      otherStarts.add(computed);
      refund.allEdits.stream()
          .filter(it -> it.from() == computed)
          .forEach(it -> otherStarts.add(it.to()));
    }

    /** No decision on a repeat says whether the earlier write was made. */
    boolean leavesEarlierKept() {
      return keepsEarlier
          || (mayRepeat
              && refund.writes.stream()
                  .anyMatch(it -> it.wasKeptUnanswered && it.knowledge != Knowledge.FAILED));
    }

    boolean overridesEdit() {
      return refund.edit.filter(it -> it.to() != amount).isPresent()
          && refund.approvedEdits.getOrDefault(computed, -1) != amount;
    }

    @Override
    public String toString() {
      return "The refund of order %s, computed as %d and due as %d"
          .formatted(refund.order, computed, amount);
    }
  }
}
