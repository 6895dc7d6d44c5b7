package io.signalbox.bench.promise;

import java.util.List;
import java.util.stream.Stream;

/** A set-up and the steps that are played in it. Any selection of the steps is a history too. */
public record History(long seed, HistorySetup setup, List<Step> steps) {
  public History {
    steps = List.copyOf(steps);
  }

  /** Returns the history of a seed, which is always the same. */
  public static History of(long seed) {
    return new HistoryGenerator(seed).generate();
  }

  public History withSteps(List<Step> others) {
    return new History(seed, setup, others);
  }

  /** Returns every order that the steps ask for, once. */
  public List<Order> orders() {
    return asked().distinct().toList();
  }

  private Stream<Order> asked() {
    return steps.stream()
        .flatMap(Step::parts)
        .filter(Step.Ask.class::isInstance)
        .map(it -> ((Step.Ask) it).order());
  }
}
