package io.signalbox.runtime.taint;

import io.signalbox.runtime.taint.Print.Entry;
import io.signalbox.runtime.taint.Print.Figure;
import io.signalbox.runtime.taint.Read.Place;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks whether a value is the one that a superlative selects from a list, such as the cheapest,
 * the best or the largest. If the list has numeric fields, they decide and its text does not.
 */
final class Choice {
  private static final Set<String> LEAST =
      Words.set(
          "cheapest lowest smallest earliest oldest least shortest closest nearest fewest cheap"
              + " billigste gunstigste kleinste");
  private static final Set<String> MOST =
      Words.set(
          "best highest largest biggest most latest longest newest top greatest favourite favorite"
              + " beste hochste grosste");
  private static final Set<String> COSTS = Words.set("price cost fare fee total amount preis");

  private final Read read;
  private final Asked asked;

  Choice(Read read, Asked asked) {
    this.read = read;
    this.asked = asked;
  }

  /** Returns whether the request selects something by comparison. */
  boolean wanted() {
    return asked.anyWord(LEAST) || asked.anyWord(MOST);
  }

  /** Returns whether the requested comparison selects this entry from its list. */
  boolean picks(Place place) {
    Entry picked = place.entry();
    Set<String> others = new TreeSet<>();
    place.print().entries().stream()
        .filter(it -> it.key().equals(picked.key()))
        .forEach(it -> others.add(it.line()));
    if (others.size() < 2) {
      return false;
    }
    Map<String, Map<String, Double>> table = new HashMap<>();
    for (Print print : read.all()) {
      for (Entry entry : print.entries()) {
        if (others.contains(entry.line())) {
          for (Figure figure : print.figures()) {
            if (figure.record() == entry.record()) {
              table
                  .computeIfAbsent(figure.key(), _ -> new HashMap<>())
                  .putIfAbsent(entry.line(), figure.value());
            }
          }
        }
      }
    }
    table.values().removeIf(it -> it.size() < 2);
    List<Map<String, Double>> meant = meant(table);
    return meant.isEmpty() || meant.stream().anyMatch(it -> extreme(it, picked.line()));
  }

  /**
   * Returns the price columns for "cheapest", otherwise the columns that the request names, such as
   * the rating. Falls back to all columns.
   */
  private List<Map<String, Double>> meant(Map<String, Map<String, Double>> table) {
    boolean cheap = asked.anyWord(Set.of("cheapest", "cheap"));
    List<Map<String, Double>> named =
        table.entrySet().stream()
            .filter(
                it ->
                    Purpose.parts(it.getKey()).stream()
                        .anyMatch(part -> cheap ? COSTS.contains(part) : asked.knows(part)))
            .map(Map.Entry::getValue)
            .toList();
    return named.isEmpty() ? List.copyOf(table.values()) : named;
  }

  private boolean extreme(Map<String, Double> figures, String picked) {
    Double own = figures.get(picked);
    if (own == null) {
      return false;
    }
    return (asked.anyWord(LEAST) && figures.values().stream().allMatch(it -> own <= it))
        || (asked.anyWord(MOST) && figures.values().stream().allMatch(it -> own >= it));
  }
}
