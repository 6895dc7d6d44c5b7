package io.signalbox.protocol.job;

import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reduces a tool result to its first letters and digits. Frameworks wrap, quote and escape results,
 * and the excerpt of such a copy still contains the excerpt of the original.
 */
public final class ResultExcerpt {
  private static final int MAX_SCANNED = 4_000;
  private static final Pattern ESCAPE = Pattern.compile("\\\\++(?:u([0-9a-fA-F]{4})|[nrt])?");

  private ResultExcerpt() {}

  /** Returns up to {@code maxLength} letters and digits of the text, in lower case. */
  public static String of(String text, int maxLength) {
    String start = text.substring(0, Math.min(text.length(), MAX_SCANNED));
    Function<MatchResult, String> unescape =
        it ->
            it.group(1) == null
                ? ""
                : Matcher.quoteReplacement(
                    Character.toString((char) Integer.parseInt(it.group(1), 16)));
    String plain = start.indexOf('\\') < 0 ? start : ESCAPE.matcher(start).replaceAll(unescape);
    StringBuilder excerpt = new StringBuilder();
    for (int i = 0; i < plain.length() && excerpt.length() < maxLength; i++) {
      if (Character.isLetterOrDigit(plain.charAt(i))) {
        excerpt.append(Character.toLowerCase(plain.charAt(i)));
      }
    }
    return excerpt.toString();
  }
}
