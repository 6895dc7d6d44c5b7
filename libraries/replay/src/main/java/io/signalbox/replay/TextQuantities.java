package io.signalbox.replay;

import com.google.common.base.Splitter;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the unit or currency of each number in a text. All methods are pure. */
final class TextQuantities {
  /** Each group has the spellings of one unit, in the singular. */
  private static final Map<String, String> UNITS =
      spellings(
          """
          usd $ dollar buck|eur € euro|gbp £ pound|jpy ¥ yen|inr ₹ rupee|chf franc|cny yuan\
          |cad canadian|aud australian|peso|krona kronor|krone kroner|lira|cent|pence penny\
          |% percent|point|mg milligram|g gram|kg kilo kilogram|t ton tonne|lb|oz ounce\
          |ml milliliter millilitre|l liter litre|gallon|mm millimeter millimetre\
          |cm centimeter centimetre|m meter metre|km kilometer kilometre|mile|inch inche\
          |ft foot feet|kb|mb megabyte|gb gigabyte|tb terabyte|second sec|minute min|hour hr h\
          |day|week|month|year|piece unit item|box boxe carton|pallet|pack|dozen|crate""");

  private static final Set<String> CURRENCY_CODES =
      Currency.availableCurrencies()
          .map(it -> it.getCurrencyCode().toLowerCase(Locale.ROOT))
          .collect(Collectors.toUnmodifiableSet());

  private TextQuantities() {}

  private static Map<String, String> spellings(String groups) {
    Map<String, String> units = new HashMap<>();
    for (String group : Splitter.on('|').split(groups)) {
      List<String> words = TextValues.list(group);
      words.forEach(it -> units.put(it, words.getFirst()));
    }
    return Map.copyOf(units);
  }

  /** Returns whether a number has one unit in one text, and another unit in the other. */
  static boolean differ(TextFacts one, TextFacts other) {
    Map<String, Set<String>> others = unitsByNumber(other);
    return unitsByNumber(one).entrySet().stream()
        .anyMatch(
            it -> TextFacts.differ(it.getValue(), others.getOrDefault(it.getKey(), Set.of())));
  }

  private static Map<String, Set<String>> unitsByNumber(TextFacts text) {
    Map<String, Set<String>> units = new HashMap<>();
    List<String> words = text.words();
    for (int i = 0; i < words.size(); i++) {
      Optional<String> number = TextValues.number(words.get(i));
      if (number.isPresent()) {
        Set<String> own = units.computeIfAbsent(number.get(), _ -> new HashSet<>());
        if (i + 1 < words.size() && !isPrefix(text, i + 1)) {
          unit(text, i + 1).ifPresent(own::add);
        }
        if (i > 0 && isPrefix(text, i - 1)) {
          unit(text, i - 1).ifPresent(own::add);
        }
      }
    }
    return units;
  }

  /** A currency belongs to the next number, unless it is a code that follows a number. */
  private static boolean isPrefix(TextFacts text, int index) {
    List<String> words = text.words();
    return index + 1 < words.size()
        && TextValues.number(words.get(index + 1)).isPresent()
        && (TextFacts.isCurrencySymbol(words.get(index))
            || (isCode(text, words.get(index))
                && (index == 0 || TextValues.number(words.get(index - 1)).isEmpty())));
  }

  private static Optional<String> unit(TextFacts text, int index) {
    String word = text.words().get(index);
    return Optional.ofNullable(UNITS.getOrDefault(word, UNITS.get(TextFacts.singular(word))))
        .or(
            () ->
                Optional.of(word).filter(it -> isCode(text, it) || TextFacts.isCurrencySymbol(it)));
  }

  /** Some codes are also English words, as ALL and TRY are. */
  private static boolean isCode(TextFacts text, String word) {
    return CURRENCY_CODES.contains(word)
        && (text.names().contains(word) || !EnglishWords.isKnown(word));
  }
}
