package io.signalbox.protocol.quota;

import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.model.ModelRoute;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What holds a tenant's calls back: its budgets and freezes, and the routes of its models, as they
 * are now.
 */
public record Curbs(List<Budget> budgets, List<Freeze> freezes, Map<String, ModelRoute> routes) {
  public static final Curbs NONE = new Curbs(List.of(), List.of());

  public Curbs {
    budgets = List.copyOf(budgets);
    freezes = List.copyOf(freezes);
    routes = Map.copyOf(routes);
  }

  /** Without routes. */
  public Curbs(List<Budget> budgets, List<Freeze> freezes) {
    this(budgets, freezes, Map.of());
  }

  /** Whether the call falls under any budget. */
  public boolean counts(Bill bill) {
    return budgets.stream().anyMatch(budget -> bill.paths().anyMatch(budget::covers));
  }

  /**
   * Whether all that is reserved for the bill comes back should its call not be made, and takes
   * nobody's turn meanwhile: not so under a rate, or a limit of calls at once.
   */
  public boolean returnable(Bill bill) {
    return budgets.stream()
        .filter(budget -> budget.rate().isPresent() || budget.concurrency().isPresent())
        .noneMatch(budget -> bill.paths().anyMatch(budget::covers));
  }

  /** The freeze that covers the thing of that kind and name, if one does. */
  public Optional<Freeze> freeze(String kind, String name) {
    return freezes.stream().filter(it -> it.covers(kind, name)).findFirst();
  }
}
