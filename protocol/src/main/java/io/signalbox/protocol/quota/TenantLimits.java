package io.signalbox.protocol.quota;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.freeze.Freeze;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A snapshot of a tenant's budgets and freezes.
 *
 * @param restoredAt when the database was found to be a copy; absent once the copy is released
 * @param trustsKeys whether an operator has accepted the probable keys of the copy's original
 */
public record TenantLimits(
    List<Budget> budgets, List<Freeze> freezes, Optional<Instant> restoredAt, boolean trustsKeys) {
  public static final TenantLimits NONE = new TenantLimits(List.of(), List.of());

  public TenantLimits {
    budgets = List.copyOf(budgets);
    freezes = List.copyOf(freezes);
  }

  /** Creates the limits in a database that is no copy. */
  public TenantLimits(List<Budget> budgets, List<Freeze> freezes) {
    this(budgets, freezes, Optional.empty(), false);
  }

  /** Returns whether a budget can depend on the field {@code user} of a model request. */
  public boolean readsUser() {
    return budgets.stream().anyMatch(CallTags::readsUser);
  }

  /** Whether the call falls under any budget. */
  public boolean hasBudgetFor(Bill bill) {
    return budgets.stream().anyMatch(budget -> bill.paths().anyMatch(budget::covers))
        || EvaluationRuns.findBudget(bill).isPresent();
  }

  /**
   * Returns false if no budget can apply to a call of this run, which has this topmost ancestor.
   */
  public boolean mayLimit(String run, Optional<String> root) {
    return !budgets.isEmpty()
        || EvaluationRuns.findBudget(run).isPresent()
        || root.flatMap(EvaluationRuns::findBudget).isPresent();
  }

  /**
   * Returns whether the reservation can be undone completely if the call is not made, and delays no
   * other call meanwhile. That is not so under a rate or concurrency limit.
   */
  public boolean fullyRefundable(Bill bill) {
    return budgets.stream()
        .filter(budget -> budget.rate().isPresent() || budget.concurrency().isPresent())
        .noneMatch(budget -> bill.paths().anyMatch(budget::covers));
  }

  /** Returns the freeze that covers the resource of this kind and name, if any. */
  public Optional<Freeze> findFreeze(String kind, String name) {
    return freezes.stream().filter(it -> it.covers(kind, name)).findFirst();
  }

  /** Returns the freeze that every tenant has while the database is a frozen copy. */
  public Optional<Freeze> findCopyFreeze() {
    return restoredAt.flatMap(_ -> freezes.stream().filter(Freeze::isOfCopy).findFirst());
  }

  /** Returns a freeze of the caller's team or person. */
  public Optional<Freeze> findFreeze(Caller caller) {
    return freezes.stream().filter(it -> it.names(caller)).findFirst();
  }

  /** Returns a freeze of a tool whose name passes the test. */
  public Optional<Freeze> findToolFreeze(Predicate<String> isName) {
    return freezes.stream()
        .filter(it -> it.what().equals(Freeze.TOOL) && isName.test(it.target()))
        .findFirst();
  }
}
