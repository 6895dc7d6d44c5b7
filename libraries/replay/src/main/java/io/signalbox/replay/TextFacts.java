package io.signalbox.replay;

import static io.signalbox.replay.TextValues.list;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Sets;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Currency;
import java.util.HashMap;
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
 * languages for mixed sentences. {@link TextLanguage} covers the rest. All methods are pure.
 *
 * @param values the numbers, dates, currencies, addresses and identifiers, in order
 * @param words all words and values, in lower case and in order
 */
record TextFacts(List<String> values, Set<String> names, List<String> words) {
  private static final Pattern TOKEN =
      Pattern.compile(
          "https?://[^\\s<>\"')\\]]++|[\\p{Sc}%]|(?<![\\p{L}\\p{N}.])(?:-\\p{Sc}?|\\.)(?=\\d)[\\d.,]++"
              + "|[\\p{L}\\p{N}@][\\p{L}\\p{M}\\p{N}@_'./:,+=?&#-]*+");
  private static final Pattern CONTRACTION = Pattern.compile("'(s|ll|ve|m|re|d)$");

  /** A capitalised word that begins a sentence is a name only if one of these follows it. */
  private static final Pattern AFTER_NAME =
      Pattern.compile("'s|,| (\\p{Lu}\\p{Ll}|(is|was|has|will|should|gets|owes|receives|and) )");

  private static final Pattern END_OF_CLAUSE = Pattern.compile("[.;!\\r\\n]|$");
  private static final CharMatcher CASELESS_LETTER =
      CharMatcher.forPredicate(it -> Character.getType(it) == Character.OTHER_LETTER);
  private static final Pattern COURTESY =
      Pattern.compile(
          "(?i)\\b(do not|don't|never) (hesitate|worry)|\\bno (problem|worries|further action|action)\\b|\\bnot only\\b|\\bno\\.(?= ?\\d)");
  private static final Map<String, String> CURRENCIES =
      Map.of(
          "$", "usd", "dollar", "usd", "€", "eur", "euro", "eur", "£", "gbp", "pound", "gbp", "¥",
          "jpy", "percent", "%");
  private static final Set<String> STREET_TYPES =
      TextValues.set("street road avenue lane boulevard st rd ave blvd");

  /** The value after one of these words has the role that the word names. */
  private static final List<String> LABELS = list("order invoice account ticket");

  private static final Set<String> NEGATIONS =
      TextValues.set(
          "no not never none nothing neither cannot without unable denied deny rejected reject"
              + " declined decline refused refuse failed unsuccessful ineligible unpaid invalid"
              + " nobody nor nowhere impossible unwilling withheld cant dont wont didnt isnt"
              + " unavailable cancelled canceled nicht kein keine nie pas jamais não non niet"
              + " не нет abgelehnt storniert rechazado rechazada refusé refusée");
  private static final Set<String> NO_NAMES =
      TextValues.set(
          "i hi hello hey dear thanks thank regards best kind sincerely cheers sorry yes ok okay"
              + " however also unfortunately note update good great done please team support"
              + " customer order refund news your you the we our"
              + " it this that there here everything all nothing what he she they");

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
              "approv accept|pend",
              "includ|exclud",
              "grant|revok",
              "start resum|stop paus",
              "deposit|withdraw",
              "minim|maxim",
              "minute|hour|day|week|month|year",
              "morning|afternoon|evening",
              "standard|express",
              "above|below",
              "next|last",
              "true|false",
              "public|private",
              "high|low",
              "more|less fewer",
              "early earli|late",
              "import|export",
              "production|staging",
              "internal|external",
              "mandatory requir|optional",
              "positive|negative",
              "allow permit|forbid prohibit",
              "gross|net",
              "overpa|underpa",
              "confirm|postpon")
          .map(group -> Splitter.on('|').splitToStream(group).map(TextValues::list).toList())
          .toList();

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

  static TextFacts of(String original) {
    String plain = Normalizer.normalize(original, Normalizer.Form.NFKC);
    String text = COURTESY.matcher(plain.replace('’', '\'').replace('−', '-')).replaceAll(" ");
    Set<String> names = new HashSet<>();
    List<String> words = new ArrayList<>();
    int previousEnd = 0;
    for (Matcher it = TOKEN.matcher(text); it.find(); ) {
      String token = CharMatcher.anyOf("'./:,+=?!;&#-").trimTrailingFrom(it.group());
      // The path of a URL is case-sensitive.
      String word =
          token.contains("://")
              ? token
              : CONTRACTION.matcher(token.toLowerCase(Locale.ROOT)).replaceFirst("");
      String gap = previousEnd == 0 ? "." : text.substring(previousEnd, it.start());
      previousEnd = it.start() + token.length();
      if (Character.isUpperCase(token.charAt(0))
          && !NO_NAMES.contains(word)
          && isPlaceOfName(text, gap, it.start() + Math.min(word.length(), token.length()))) {
        names.add(word);
      }
      words.add(word);
    }
    return new TextFacts(TextValues.in(words), names, words);
  }

  /** Returns whether a capital letter after this gap shows a name, and not a new sentence. */
  private static boolean isPlaceOfName(String text, String gap, int end) {
    return !CharMatcher.anyOf(".!?:\n").matchesAnyOf(gap)
        || AFTER_NAME.matcher(text).region(end, text.length()).lookingAt()
        || (gap.contains(":")
            && END_OF_CLAUSE.matcher(text).region(end, text.length()).lookingAt());
  }

  /** Returns whether the two texts state different things, as far as their words show. */
  boolean contradicts(TextFacts other) {
    return lacksValueOf(other)
        || other.lacksValueOf(this)
        || (!namesUnknownTo(other).isEmpty() && !other.namesUnknownTo(this).isEmpty())
        || addsNameTo(other)
        || other.addsNameTo(this)
        || negations() != other.negations()
        || negatesWordOf(other)
        || other.negatesWordOf(this)
        // The names and negations of a script without capitals cannot be recognized.
        || !caselessLetters().equals(other.caselessLetters())
        || changesUnit(other)
        || differ(streets(), other.streets())
        || differ(amounts(), other.amounts())
        || LABELS.stream().anyMatch(it -> differ(labelled(it), other.labelled(it)))
        || differ(currencies(), other.currencies())
        || swapsRoles(other)
        || ALTERNATIVES.stream().anyMatch(it -> differ(sides(it), other.sides(it)));
  }

  private boolean lacksValueOf(TextFacts other) {
    Set<String> known = new HashSet<>(values);
    if (words.contains("one")) {
      known.add("1");
    }
    return !known.containsAll(other.values);
  }

  private Set<String> namesUnknownTo(TextFacts other) {
    Set<String> known = new HashSet<>(other.words);
    var unknown = names.stream().filter(it -> !known.contains(it) && !CURRENCIES.containsValue(it));
    return unknown.filter(it -> TextValues.month(it) == 0).collect(Collectors.toSet());
  }

  /** Returns whether this text has "Ada and Bob" where the other knows only one of them. */
  private boolean addsNameTo(TextFacts other) {
    Set<String> unknown = namesUnknownTo(other);
    return IntStream.range(1, words.size() - 1)
        .filter(i -> words.get(i).equals("and") || words.get(i).equals("or"))
        .filter(i -> names.contains(words.get(i - 1)) && names.contains(words.get(i + 1)))
        .anyMatch(i -> unknown.contains(words.get(i - 1)) != unknown.contains(words.get(i + 1)));
  }

  /** Returns whether this text has a word such as "unverified" in place of "verified". */
  private boolean negatesWordOf(TextFacts other) {
    Set<String> own = new HashSet<>(words);
    Set<String> others = new HashSet<>(other.words);
    return Sets.difference(others, own).stream()
        .filter(it -> it.length() > 4)
        .flatMap(it -> Stream.of("un", "in", "dis", "non-").map(prefix -> prefix + it))
        .anyMatch(it -> own.contains(it) && !others.contains(it) && !isNegation(it));
  }

  private String caselessLetters() {
    return CASELESS_LETTER.retainFrom(String.join("", words));
  }

  private Optional<String> numberAt(int index) {
    return index < 0 || index >= words.size()
        ? Optional.empty()
        : TextValues.number(words.get(index));
  }

  /** Finds the names of streets even if they are in lower case. */
  private Set<String> streets() {
    var positions =
        IntStream.range(1, words.size()).filter(i -> STREET_TYPES.contains(words.get(i)));
    return positions.mapToObj(i -> words.get(i - 1)).collect(Collectors.toSet());
  }

  /** Returns the numbers that have a currency. A symbol usually precedes its number. */
  private Set<String> amounts() {
    return IntStream.range(0, words.size())
        .filter(i -> currency(words.get(i)).isPresent())
        .boxed()
        .flatMap(
            i -> {
              int side = isCurrencySymbol(words.get(i)) ? 1 : -1;
              return numberAt(i + side).or(() -> numberAt(i - side)).stream();
            })
        .collect(Collectors.toSet());
  }

  private Set<String> labelled(String label) {
    var positions =
        IntStream.range(1, words.size()).filter(i -> words.get(i - 1).equals(label)).boxed();
    return positions.flatMap(i -> TextValues.of(words.get(i)).stream()).collect(Collectors.toSet());
  }

  private long negations() {
    return words.stream().filter(TextFacts::isNegation).count();
  }

  private static boolean isNegation(String word) {
    return NEGATIONS.contains(word) || word.endsWith("n't");
  }

  private Set<String> currencies() {
    return words.stream().flatMap(it -> currency(it).stream()).collect(Collectors.toSet());
  }

  private static Optional<String> currency(String word) {
    return Optional.of(CURRENCIES.getOrDefault(singular(word), word))
        .filter(
            it ->
                CURRENCIES.containsValue(it)
                    || isCurrencySymbol(it)
                    || Set.of("chf", "cad", "aud").contains(it));
  }

  private static boolean isCurrencySymbol(String word) {
    return Character.getType(word.charAt(0)) == Character.CURRENCY_SYMBOL;
  }

  private static String singular(String word) {
    return word.endsWith("s") ? word.substring(0, word.length() - 1) : word;
  }

  private Set<Integer> sides(List<List<String>> group) {
    return IntStream.range(0, group.size())
        .filter(i -> words.stream().anyMatch(it -> hasStem(it, group.get(i))))
        .boxed()
        .collect(Collectors.toSet());
  }

  private static boolean hasStem(String word, List<String> stems) {
    for (String stem : stems) {
      if (word.startsWith(stem) && word.length() <= stem.length() + 3) {
        return true;
      }
    }
    return false;
  }

  /** A text that leaves something out does not contradict one that names it. */
  static boolean differ(Set<?> one, Set<?> other) {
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
            && (HashMultiset.create(words).equals(HashMultiset.create(other.words))
                || (values.size() == other.values.size() && !values.equals(other.values)));
    return onlyFactsMoved
        || (!Collections.disjoint(after("from"), other.after("to"))
            && !Collections.disjoint(after("to"), other.after("from"))
            && !after("from").equals(other.after("from")));
  }

  private List<String> frame() {
    Stream<String> plain = words.stream().filter(it -> !isNegation(it) && !names.contains(it));
    return plain.filter(it -> TextValues.of(it).isEmpty()).toList();
  }

  /** Returns the values and names that come first after this word. */
  private Set<String> after(String preposition) {
    Set<String> found = new HashSet<>();
    for (int i = 0; i < words.size(); i++) {
      if (words.get(i).equals(preposition)) {
        words.subList(i + 1, Math.min(words.size(), i + 4)).stream()
            .flatMap(
                it -> TextValues.of(it).or(() -> Optional.of(it).filter(names::contains)).stream())
            .findFirst()
            .ifPresent(found::add);
      }
    }
    return found;
  }

  private static Map<String, String> spellings(String groups) {
    Map<String, String> units = new HashMap<>();
    for (String group : Splitter.on('|').split(groups)) {
      List<String> words = TextValues.list(group);
      words.forEach(it -> units.put(it, words.getFirst()));
    }
    return Map.copyOf(units);
  }

  /** Returns whether a number has one unit in one text, and another unit in the other. */
  private boolean changesUnit(TextFacts other) {
    Map<String, Set<String>> others = other.unitsByNumber();
    return unitsByNumber().entrySet().stream()
        .anyMatch(it -> differ(it.getValue(), others.getOrDefault(it.getKey(), Set.of())));
  }

  private Map<String, Set<String>> unitsByNumber() {
    Map<String, Set<String>> units = new HashMap<>();

    for (int i = 0; i < words.size(); i++) {
      Optional<String> number = TextValues.number(words.get(i));
      if (number.isPresent()) {
        Set<String> own = units.computeIfAbsent(number.get(), _ -> new HashSet<>());
        if (i + 1 < words.size() && !isPrefix(i + 1)) {
          unit(i + 1).ifPresent(own::add);
        }
        if (i > 0 && isPrefix(i - 1)) {
          unit(i - 1).ifPresent(own::add);
        }
      }
    }
    return units;
  }

  /** A currency belongs to the next number, unless it is a code that follows a number. */
  private boolean isPrefix(int index) {

    return index + 1 < words.size()
        && TextValues.number(words.get(index + 1)).isPresent()
        && (isCurrencySymbol(words.get(index))
            || (isCode(words.get(index))
                && (index == 0 || TextValues.number(words.get(index - 1)).isEmpty())));
  }

  private Optional<String> unit(int index) {
    String word = words.get(index);
    return Optional.ofNullable(UNITS.getOrDefault(word, UNITS.get(singular(word))))
        .or(() -> Optional.of(word).filter(it -> isCode(it) || isCurrencySymbol(it)));
  }

  /** Some codes are also English words, as ALL and TRY are. */
  private boolean isCode(String word) {
    return CURRENCY_CODES.contains(word) && (names.contains(word) || !EnglishWords.isKnown(word));
  }
}
