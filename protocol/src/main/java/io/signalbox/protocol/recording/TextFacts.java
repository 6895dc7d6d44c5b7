package io.signalbox.protocol.recording;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parts of a free text that a rewording keeps: amounts, dates, identifiers, names, negations
 * and words that have an opposite. The word lists are English, with the negations of a few other
 * languages. All methods are pure.
 *
 * @param values the numbers, dates, currencies, addresses and identifiers
 * @param words all words and values, in lower case and in order
 */
record TextFacts(Set<String> values, Set<String> names, List<String> words) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "[$€£¥%]|(?<![\\p{L}\\p{N}])-(?=\\d)[\\d.,]++|[\\p{L}\\p{N}@][\\p{L}\\p{N}@_'./:,+=?&#-]*+");
  private static final Pattern NUMBER =
      Pattern.compile(
          "(-?(?:\\d{1,3}(?:,\\d{3}){1,6}|0|[1-9]\\d{0,29})(?:\\.\\d{1,12})?)(?:st|nd|rd|th)?");
  private static final Pattern ISO_DATE = Pattern.compile("(\\d{4})-(\\d\\d)-(\\d\\d)");
  private static final Pattern IDENTIFIER = Pattern.compile("[\\d@_/]|\\p{L}{2}\\.\\p{L}{2}");
  private static final Pattern COURTESY =
      Pattern.compile(
          "(?i)\\b(do not|don't|never) (hesitate|worry)|\\bno (problem|worries|further action|action)\\b|\\bnot only\\b");
  private static final List<String> MONTHS =
      list("january february march april may june july august september october november december");
  private static final List<String> SMALL_NUMBERS =
      list(
          "zero one two three four five six seven eight nine ten eleven twelve thirteen fourteen"
              + " fifteen sixteen seventeen eighteen nineteen");
  private static final List<String> TENS =
      list("twenty thirty forty fifty sixty seventy eighty ninety");
  private static final Set<String> TIMES_AND_SCALES =
      Set.copyOf(
          list(
              "today tonight tomorrow yesterday monday tuesday wednesday thursday friday saturday"
                  + " sunday hundred thousand million billion half double"));
  private static final Map<String, String> CURRENCIES =
      Map.of(
          "$", "usd", "dollar", "usd", "€", "eur", "euro", "eur", "£", "gbp", "pound", "gbp", "¥",
          "jpy", "percent", "%");
  private static final Set<String> NEGATIONS =
      Set.copyOf(
          list(
              "no not never none nothing neither cannot without unable denied deny rejected reject"
                  + " declined decline refused refuse failed unsuccessful ineligible unpaid invalid"
                  + " unavailable cancelled canceled nicht kein keine nie pas jamais não non niet"));
  private static final Set<String> NO_NAMES =
      Set.copyOf(
          list(
              "i hi hello hey dear thanks thank regards best kind sincerely cheers sorry yes ok okay"
                  + " however also unfortunately note update good great done please team support"
                  + " customer order refund news your you the we our"));

  /** Within each group, the word stems on one side of a bar contradict those on another. */
  private static final List<List<List<String>>> ALTERNATIVES =
      Stream.of(
              "increas rais|decreas reduc lower",
              "before|after",
              "buy bought|sell sold",
              "credit refund|debit charg",
              "enabl activat unlock unblock|disabl deactivat lock block suspend",
              "add|remov delet",
              "open reopen|clos",
              "upgrad|downgrad",
              "full|partial",
              "minute|hour|day|week|month|year",
              "next|last")
          .map(group -> Splitter.on('|').splitToStream(group).map(TextFacts::list).toList())
          .toList();

  private static List<String> list(String words) {
    return Splitter.on(' ').splitToList(words);
  }

  static TextFacts of(String original) {
    String text = COURTESY.matcher(original.replace('’', '\'')).replaceAll(" ");
    Set<String> names = new HashSet<>();
    List<String> words = new ArrayList<>();
    int previousEnd = 0;
    for (Matcher it = TOKEN.matcher(text); it.find(); ) {
      String token = CharMatcher.anyOf("'./:,+=?&#-").trimTrailingFrom(it.group());
      String word = token.toLowerCase(Locale.ROOT).replaceFirst("'(s|ll|ve|m|re|d)$", "");
      boolean beginsSentence =
          previousEnd == 0
              || CharMatcher.anyOf(".!?:\n").matchesAnyOf(text.substring(previousEnd, it.start()));
      if (!word.isEmpty()
          && Character.isUpperCase(token.charAt(0))
          && (!beginsSentence || it.group().endsWith(",") || token.endsWith("'s"))
          && !NO_NAMES.contains(word)) {
        names.add(word);
      }
      words.add(word);
      previousEnd = it.start() + token.length();
    }
    Set<String> values = new HashSet<>();
    for (int i = 0; i < words.size(); i++) {
      i += readValue(words, i, values);
    }
    return new TextFacts(values, names, words);
  }

  /** Adds the value that begins at this word, and returns how many further words it has. */
  private static int readValue(List<String> words, int index, Set<String> values) {
    String word = words.get(index);
    String next = index + 1 < words.size() ? words.get(index + 1) : "";
    Matcher date = ISO_DATE.matcher(word);
    if (date.matches()) {
      values.add(date.group(1));
      values.add(Integer.parseInt(date.group(2)) + "/" + Integer.parseInt(date.group(3)));
    } else if (month(word) > 0 && day(next).isPresent()) {
      values.add(month(word) + "/" + day(next).get());
      return 1;
    } else if (month(next) > 0 && day(word).isPresent()) {
      values.add(month(next) + "/" + day(word).get());
      return 1;
    } else if (!word.equals("one")) {
      number(word).or(() -> symbol(word)).ifPresent(values::add);
    }
    return 0;
  }

  private static int month(String word) {
    return IntStream.range(0, MONTHS.size())
            .filter(i -> word.length() >= 3 && MONTHS.get(i).startsWith(word))
            .findFirst()
            .orElse(-1)
        + 1;
  }

  private static Optional<String> day(String word) {
    return number(word.replaceFirst("^0", "")).filter(it -> it.length() <= 2);
  }

  private static Optional<String> number(String word) {
    Matcher digits = NUMBER.matcher(word);
    if (digits.matches()) {
      return Optional.of(
          new BigDecimal(digits.group(1).replace(",", "")).stripTrailingZeros().toPlainString());
    }
    int dash = word.indexOf('-');
    int tens = TENS.indexOf(dash < 0 ? word : word.substring(0, dash));
    int units = dash < 0 && tens >= 0 ? 0 : SMALL_NUMBERS.indexOf(word.substring(dash + 1));
    return units < 0 || (dash >= 0 && tens < 0)
        ? Optional.empty()
        : Optional.of(String.valueOf((tens < 0 ? 0 : 20 + 10 * tens) + units));
  }

  private static Optional<String> symbol(String word) {
    boolean isValue =
        IDENTIFIER.matcher(word).find()
            || TIMES_AND_SCALES.contains(word)
            || (MONTHS.contains(word) && !word.equals("may"));
    return Optional.of(word).filter(_ -> isValue);
  }

  /** Returns whether the two texts state different things, as far as their words show. */
  boolean contradicts(TextFacts other) {
    return lacksValueOf(other)
        || other.lacksValueOf(this)
        || (hasNameUnknownTo(other) && other.hasNameUnknownTo(this))
        || negations() != other.negations()
        || differ(currencies(), other.currencies())
        || swapsRoles(other)
        || ALTERNATIVES.stream().anyMatch(it -> differ(sides(it), other.sides(it)));
  }

  private boolean lacksValueOf(TextFacts other) {
    return other.values.stream()
        .anyMatch(it -> !values.contains(it) && !(it.equals("1") && words.contains("one")));
  }

  private boolean hasNameUnknownTo(TextFacts other) {
    Set<String> known = new HashSet<>(other.words);
    return names.stream()
        .anyMatch(it -> !known.contains(it) && !CURRENCIES.containsValue(it) && month(it) == 0);
  }

  private long negations() {
    return words.stream().filter(TextFacts::isNegation).count();
  }

  private static boolean isNegation(String word) {
    return NEGATIONS.contains(word) || word.endsWith("n't");
  }

  private Set<String> currencies() {
    return words.stream()
        .map(it -> CURRENCIES.getOrDefault(it.replaceFirst("s$", ""), it))
        .filter(it -> CURRENCIES.containsValue(it) || Set.of("chf", "cad", "aud").contains(it))
        .collect(Collectors.toSet());
  }

  private Set<Integer> sides(List<List<String>> group) {
    return IntStream.range(0, group.size())
        .filter(i -> words.stream().anyMatch(it -> hasStem(it, group.get(i))))
        .boxed()
        .collect(Collectors.toSet());
  }

  private static boolean hasStem(String word, List<String> stems) {
    return stems.stream().anyMatch(it -> word.startsWith(it) && word.length() <= it.length() + 3);
  }

  /** A text that leaves something out does not contradict one that names it. */
  private static boolean differ(Set<?> one, Set<?> other) {
    return !one.containsAll(other) && !other.containsAll(one);
  }

  /**
   * Returns whether the same facts have other places, as in "from A to B" and "from B to A". That
   * is so if only the facts or a negation have moved, or if "from" and "to" have changed sides.
   */
  private boolean swapsRoles(TextFacts other) {
    boolean onlyFactsMoved =
        !words.equals(other.words)
            && frame().equals(other.frame())
            && HashMultiset.create(words).equals(HashMultiset.create(other.words));
    return onlyFactsMoved
        || (!Collections.disjoint(after("from"), other.after("to"))
            && !Collections.disjoint(after("to"), other.after("from"))
            && !after("from").equals(other.after("from")));
  }

  private List<String> frame() {
    return words.stream()
        .filter(it -> !isNegation(it) && !names.contains(it))
        .filter(it -> number(it).or(() -> symbol(it)).isEmpty())
        .toList();
  }

  /** Returns the values and names that come first after this word. */
  private Set<String> after(String preposition) {
    Set<String> found = new HashSet<>();
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals(preposition)) {
        words.subList(i + 1, Math.min(words.size(), i + 4)).stream()
            .filter(it -> values.contains(it) || names.contains(it))
            .findFirst()
            .ifPresent(found::add);
      }
    }
    return found;
  }
}
