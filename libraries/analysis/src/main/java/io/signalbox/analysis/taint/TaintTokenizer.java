package io.signalbox.analysis.taint;

import com.google.common.base.CharMatcher;
import io.signalbox.protocol.support.concurrent.AnalysedCharacters;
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
  /** A shorter stem is similar only to itself. */
  static final int MIN_SIMILAR_LENGTH = 4;

  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cf}\\p{Mn}\\uFE00-\\uFE0F]");
  private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
  private static final String SENTENCE_ENDS = ".!?;";
  private static final String SPACES = " \t\n\u000b\f\r";

  /** These end a sentence without a space after them. */
  private static final String WIDE_SENTENCE_ENDS = "\u3002\uff01\uff1f";

  private static final String HOMOGLYPHS =
      "\u0430\u0435\u043e\u0440\u0441\u0443\u0445\u0456\u0455\u0458\u04bb\u0501\u03b1\u03bf\u03c1\u03bd\u03b9\u0131\u0261\u2010\u2011\u2012\u2013\u2014";
  private static final String REPLACEMENTS = "aeopcyxisjhdaopviig-----";

  /** Removes case, accents, width variants and invisible characters. Scripts are not changed. */
  static String normalize(String text) {
    AnalysedCharacters.add(text.length());
    if (isAscii(text)) {
      return text.toLowerCase(Locale.ROOT);
    }
    String decomposed = Normalizer.normalize(text, Normalizer.Form.NFKD);
    String visible = INVISIBLE.matcher(decomposed).replaceAll("").toLowerCase(Locale.ROOT);
    return visible.replace("\u00df", "ss");
  }

  static boolean isAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > Byte.MAX_VALUE) {
        return false;
      }
    }
    return true;
  }

  /** Spares the patterns for numbers and dates most sentences. */
  static boolean hasDigit(String text) {
    return DIGITS.matchesAnyOf(text);
  }

  /** Replaces look-alike characters with the Latin letters that they imitate. */
  static String replaceHomoglyphs(String plain) {
    if (isAscii(plain)) {
      return plain;
    }
    StringBuilder out = new StringBuilder(plain.length());
    for (int i = 0; i < plain.length(); i++) {
      int index = HOMOGLYPHS.indexOf(plain.charAt(i));
      out.append(index < 0 ? plain.charAt(i) : REPLACEMENTS.charAt(index));
    }
    return out.toString();
  }

  /** Returns the runs of letters and numbers in the normalized text. */
  static List<String> tokens(String text) {
    String line = tokenLine(text);
    List<String> tokens = new ArrayList<>();
    for (int start = 1, end = line.indexOf(' ', 1); end > start; end = line.indexOf(' ', start)) {
      tokens.add(line.substring(start, end));
      start = end + 1;
    }
    return List.copyOf(tokens);
  }

  private static boolean isLetterOrNumber(int codePoint) {
    if (codePoint <= Byte.MAX_VALUE) {
      return Character.isLetterOrDigit(codePoint);
    }
    int type = Character.getType(codePoint);
    return Character.isLetterOrDigit(codePoint)
        || type == Character.LETTER_NUMBER
        || type == Character.OTHER_NUMBER;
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
    String plain = normalize(text);
    char[] line = new char[plain.length() + 2];
    line[0] = ' ';
    int length = 1;
    for (int i = 0; i < plain.length(); ) {
      int next = plain.codePointAt(i);
      i += Character.charCount(next);
      if (isLetterOrNumber(next)) {
        length += Character.toChars(next, line, length);
      } else if (line[length - 1] != ' ') {
        line[length++] = ' ';
      }
    }
    if (length == 1 || line[length - 1] != ' ') {
      line[length++] = ' ';
    }
    return new String(line, 0, length);
  }

  static String tokenLine(List<String> tokens) {
    return " " + String.join(" ", tokens) + " ";
  }

  static List<String> sentences(String text) {
    AnalysedCharacters.add(text.length());
    List<String> sentences = new ArrayList<>();
    int start = 0;
    for (int end = 1; end <= text.length(); end++) {
      if (end == text.length() || endsSentence(text.charAt(end - 1), text.charAt(end))) {
        String sentence = text.substring(start, end).strip();
        if (!sentence.isEmpty()) {
          sentences.add(sentence);
        }
        start = end;
      }
    }
    return sentences;
  }

  private static boolean endsSentence(char last, char next) {
    return next == '\n'
        || (next <= ' ' && SENTENCE_ENDS.indexOf(last) >= 0 && SPACES.indexOf(next) >= 0)
        || (last > Byte.MAX_VALUE && WIDE_SENTENCE_ENDS.indexOf(last) >= 0);
  }

  /** Returns whether two stems are equal, or one begins with the other. */
  static boolean isSimilar(String one, String other) {
    return one.equals(other)
        || (Math.min(one.length(), other.length()) >= MIN_SIMILAR_LENGTH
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
