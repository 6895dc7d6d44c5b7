package io.signalbox.replay;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Sets;
import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides whether two texts differ only in English. {@link TextFacts} cannot see a negation or an
 * opposite in another language, so any other difference must count as a change. It is pure.
 *
 * @param sentences the words of each sentence, without numbers, addresses and identifiers
 */
record TextLanguage(List<List<String>> sentences) {
  /** The line after a comma continues its sentence, as a signature does. */
  private static final Pattern SENTENCE_END = Pattern.compile("[.!?:;]\\s|(?<![,\\r\\n])[\\r\\n]");

  private static final Pattern MARKUP = Pattern.compile("</?[\\w-]{1,40}+ ?/?>|https?://\\S++");
  private static final Pattern TOKEN =
      Pattern.compile("[\\p{L}\\p{M}\\p{N}@_]++(?:['./][\\p{L}\\p{M}\\p{N}@_]++){0,20}+");
  private static final CharMatcher SYMBOL = CharMatcher.anyOf("0123456789@_./");
  private static final int MAX_ACRONYM_LENGTH = 4;

  /** Each search reads the whole other text, so their number is limited. */
  private static final int MAX_SEARCHES = 20;

  private static TextLanguage of(String text) {
    String plain = Normalizer.normalize(text, Normalizer.Form.NFKC).replace('’', '\'');
    var sentences = SENTENCE_END.splitAsStream(MARKUP.matcher(plain).replaceAll(" "));
    Function<String, List<String>> wordsOf =
        it ->
            TOKEN
                .matcher(it)
                .results()
                .map(MatchResult::group)
                .filter(SYMBOL::matchesNoneOf)
                .toList();
    return new TextLanguage(sentences.map(wordsOf).filter(it -> !it.isEmpty()).toList());
  }

  /** Returns whether every sentence that is not recognized as English is in both texts. */
  static boolean differOnlyInEnglish(String one, String other) {
    TextLanguage first = of(one);
    TextLanguage second = of(other);
    return !first.addsForeignWordTo(second)
        && !second.addsForeignWordTo(first)
        && !first.addsForeignSentenceTo(second)
        && !second.addsForeignSentenceTo(first);
  }

  /** Keywords form no sentence, so only their letters can show their language. */
  static boolean differOnlyInEnglishLetters(String one, String other) {
    TextLanguage first = of(one);
    TextLanguage second = of(other);
    return !first.addsForeignWordTo(second) && !second.addsForeignWordTo(first);
  }

  private boolean addsForeignWordTo(TextLanguage other) {
    Set<String> known = other.words();
    return sentences.stream()
        .flatMap(List::stream)
        .filter(it -> !isName(it) && !CharMatcher.ascii().matchesAllOf(it))
        .anyMatch(it -> !known.contains(lower(it)));
  }

  private boolean addsForeignSentenceTo(TextLanguage other) {
    Set<String> known = other.words();
    List<String> others = other.sentences.stream().map(TextLanguage::join).toList();
    var joined = sentences.stream().filter(it -> !isEnglish(it, known)).map(TextLanguage::join);
    Set<String> foreign = joined.collect(Collectors.toSet());
    Set<String> unmatched = Sets.difference(foreign, new HashSet<>(others));
    // Other punctuation can make a sentence a part of another.
    String whole = String.join("", others).replace("  ", " ");
    return unmatched.size() > MAX_SEARCHES || !unmatched.stream().allMatch(whole::contains);
  }

  /** Names belong to no language. A first word is a name only if the other text has it too. */
  private static boolean isEnglish(List<String> sentence, Set<String> ofOtherText) {
    int balance = 0;
    for (int i = 0; i < sentence.size(); i++) {
      String word = lower(sentence.get(i));
      if (EnglishWords.isDistinctive(word)) {
        return true;
      }
      if (EnglishWords.isKnown(word)) {
        balance++;
      } else if (!isName(sentence.get(i)) || (i == 0 && !ofOtherText.contains(word))) {
        balance--;
      }
    }
    return balance > 0;
  }

  private static boolean isName(String word) {
    return Character.isUpperCase(word.charAt(0))
        && (word.length() <= MAX_ACRONYM_LENGTH || word.chars().anyMatch(Character::isLowerCase));
  }

  private Set<String> words() {
    var words = sentences.stream().flatMap(List::stream).map(TextLanguage::lower);
    return words.collect(Collectors.toSet());
  }

  private static String join(List<String> sentence) {
    return " " + lower(String.join(" ", sentence)) + " ";
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
