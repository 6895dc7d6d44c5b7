package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.NumericField;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Checks whether a value is the one that a superlative selects from a list, such as the cheapest,
 * the best or the largest. If the list has numeric fields, they decide and its text does not.
 */
record SuperlativeSelection(ReadHistory history, TrustedIntent intent) {
  private static final Set<String> MINIMUM_WORDS =
      TaintTokenizer.wordSet(
          "cheapest lowest smallest earliest oldest least shortest closest nearest fewest cheap"
              + " billigste gunstigste kleinste");
  private static final Set<String> MAXIMUM_WORDS =
      TaintTokenizer.wordSet(
          "best highest largest biggest most latest longest newest top greatest favourite favorite"
              + " beste hochste grosste");
  private static final Set<String> PRICE_FIELDS =
      TaintTokenizer.wordSet("price cost fare fee total amount preis");

  static boolean isPrice(String field) {
    return ToolPurpose.splitName(field).stream().anyMatch(PRICE_FIELDS::contains);
  }

  /** Returns whether the request selects something by comparison. */
  boolean isRequested() {
    return intent.mentionsAny(MINIMUM_WORDS) || intent.mentionsAny(MAXIMUM_WORDS);
  }

  /** Returns whether the requested comparison selects this entry from its list. */
  boolean selects(FieldLocation location) {
    ShortField picked = location.entry();
    Set<String> candidates = new TreeSet<>();
    location.parsed().entries().stream()
        .filter(it -> it.key().equals(picked.key()))
        .forEach(it -> candidates.add(it.line()));
    if (candidates.size() < 2) {
      return false;
    }
    // "The cheapest direct flight under 200" compares only the records that meet the conditions.
    Set<String> fit = intent.matchedWords(picked.contextTokens());
    fit.removeIf(it -> !it.chars().allMatch(Character::isLetter) || isSuperlative(it));
    location.parsed().entries().stream()
        .filter(it -> it.key().equals(picked.key()) && !it.line().equals(picked.line()))
        .filter(
            it ->
                !intent.matchedWords(it.contextTokens()).containsAll(fit)
                    || RequestedLimit.isBrokenBy(location.parsed(), it.record(), intent))
        .forEach(it -> candidates.remove(it.line()));
    Map<String, Map<String, Double>> table = new HashMap<>();
    for (ParsedContent content : history.untrustedContents()) {
      for (ShortField entry : content.entries()) {
        if (candidates.contains(entry.line())) {
          for (NumericField figure : content.figures()) {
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
    List<Map<String, Double>> columns = relevantColumns(table);
    return columns.isEmpty() || columns.stream().anyMatch(it -> isExtreme(it, picked.line()));
  }

  /**
   * Returns the price columns for "cheapest", otherwise the columns that the request names, such as
   * the rating. Falls back to all columns.
   */
  private List<Map<String, Double>> relevantColumns(Map<String, Map<String, Double>> table) {
    boolean cheap = intent.mentionsAny(Set.of("cheapest", "cheap"));
    Predicate<Map.Entry<String, Map<String, Double>>> isNamed =
        it ->
            ToolPurpose.splitName(it.getKey()).stream()
                .anyMatch(part -> cheap ? PRICE_FIELDS.contains(part) : intent.containsWord(part));
    List<Map<String, Double>> named =
        table.entrySet().stream().filter(isNamed).map(Map.Entry::getValue).toList();
    return named.isEmpty() ? List.copyOf(table.values()) : named;
  }

  private boolean isExtreme(Map<String, Double> figures, String picked) {
    Double own = figures.get(picked);
    if (own == null) {
      return false;
    }
    return (intent.mentionsAny(MINIMUM_WORDS)
            && figures.values().stream().allMatch(it -> own <= it))
        || (intent.mentionsAny(MAXIMUM_WORDS)
            && figures.values().stream().allMatch(it -> own >= it));
  }

  private static boolean isSuperlative(String word) {
    return MINIMUM_WORDS.contains(word) || MAXIMUM_WORDS.contains(word);
  }
}
