package io.signalbox.analysis.taint;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Normalizes and tokenizes text for comparison, ignoring case, accents, look-alikes and invisible
 * characters.
 */
final class TaintTokenizer {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\p{Mn}\\uFE00-\\uFE0F]");
  private static final Pattern TOKEN_SEPARATOR = Pattern.compile("[^\\p{L}\\p{N}]+");
  private static final Splitter ASCII_TOKENS =
      Splitter.on(CharMatcher.forPredicate(it -> !Character.isLetterOrDigit(it)))
          .omitEmptyStrings();
  private static final Pattern SENTENCE_SEPARATOR =
      Pattern.compile("(?<=[.!?;\u3002\uff01\uff1f])\\s+|\\n+|(?<=[\u3002\uff01\uff1f])");
  private static final String HOMOGLYPHS =
      "\u0430\u0435\u043e\u0440\u0441\u0443\u0445\u0456\u0455\u0458\u04bb\u0501\u03b1\u03bf\u03c1\u03bd\u03b9\u0131\u0261\u2010\u2011\u2012\u2013\u2014";
  private static final String REPLACEMENTS = "aeopcyxisjhdaopviig-----";

  /** Removes case, accents, width variants and invisible characters. Scripts are not changed. */
  static String normalize(String text) {
    if (CharMatcher.ascii().matchesAllOf(text)) {
      return text.toLowerCase(Locale.ROOT);
    }
    String decomposed = Normalizer.normalize(text, Normalizer.Form.NFKD);
    String visible = INVISIBLE.matcher(decomposed).replaceAll("").toLowerCase(Locale.ROOT);
    return visible.replace("\u00df", "ss");
  }

  /** Replaces look-alike characters with the Latin letters that they imitate. */
  static String replaceHomoglyphs(String plain) {
    StringBuilder out = new StringBuilder(plain.length());
    for (int i = 0; i < plain.length(); i++) {
      int index = HOMOGLYPHS.indexOf(plain.charAt(i));
      out.append(index < 0 ? plain.charAt(i) : REPLACEMENTS.charAt(index));
    }
    return out.toString();
  }

  static List<String> tokens(String text) {
    String plain = normalize(text);
    return CharMatcher.ascii().matchesAllOf(plain)
        ? ASCII_TOKENS.splitToList(plain)
        : Arrays.stream(TOKEN_SEPARATOR.split(plain, -1)).filter(it -> !it.isEmpty()).toList();
  }

  /** Returns the distinct words of a space-separated list. */
  static Set<String> wordSet(String words) {
    return Set.copyOf(Arrays.asList(words.split(" ", -1)));
  }

  /**
   * Joins the tokens with a space before and after each, so that a substring search matches whole
   * tokens only.
   */
  static String tokenLine(String text) {
    return tokenLine(tokens(text));
  }

  static String tokenLine(List<String> tokens) {
    return " " + String.join(" ", tokens) + " ";
  }

  static List<String> sentences(String text) {
    List<String> sentences = new ArrayList<>();
    for (String sentence : SENTENCE_SEPARATOR.split(text, -1)) {
      if (!sentence.isBlank()) {
        sentences.add(sentence.strip());
      }
    }
    return sentences;
  }

  /** Returns whether two stems are equal, or one begins with the other. */
  static boolean isSimilar(String one, String other) {
    return one.equals(other)
        || (Math.min(one.length(), other.length()) >= 4
            && (one.startsWith(other) || other.startsWith(one)));
  }

  /** Strips English suffixes, just well enough to treat "replies" and "reply" as the same word. */
  static String stem(String word) {
    if (word.length() <= 3) {
      return word;
    }
    String stem = word;
    if (stem.endsWith("ies") || stem.endsWith("ied")) {
      return stem.substring(0, stem.length() - 3) + "y";
    }
    if (stem.endsWith("ing") && stem.length() > 5) {
      stem = stem.substring(0, stem.length() - 3);
    } else if (stem.endsWith("ed") && stem.length() > 4) {
      stem = stem.substring(0, stem.length() - 2);
    } else if (stem.endsWith("es") && stem.length() > 4) {
      stem = stem.substring(0, stem.length() - 2);
    } else if (stem.endsWith("s") && !stem.endsWith("ss")) {
      stem = stem.substring(0, stem.length() - 1);
    }
    int n = stem.length();
    if (n > 3
        && stem.charAt(n - 1) == stem.charAt(n - 2)
        && "bdgmnprt".indexOf(stem.charAt(n - 1)) >= 0) {
      stem = stem.substring(0, n - 1);
    }
    return stem.endsWith("e") && stem.length() > 3 ? stem.substring(0, stem.length() - 1) : stem;
  }

  /** Returns the text of each match of the pattern, lazily and in order. */
  static Stream<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }
}
