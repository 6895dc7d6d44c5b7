package io.signalbox.analysis.shell.syntax;

import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the backslash escapes of {@code $'...'}, {@code printf} and {@code echo -e}. */
public final class ShellEscapes {
  private static final Pattern ESCAPE =
      Pattern.compile(
          "\\\\(x\\p{XDigit}{1,2}|u\\p{XDigit}{1,4}|U\\p{XDigit}{1,8}|0?[0-7]{1,3}|.)",
          Pattern.DOTALL);

  private ShellEscapes() {}

  /** Returns the decoded text. An escape for a character beyond Latin-1 becomes {@code ?}. */
  public static String decode(String text) {
    return withNulls(text).replace('\0', '\n');
  }

  /** Decodes the text of {@code $'...'}, which ends at its first null character. */
  static String decodeQuoted(String text) {
    if (text.contains("\\c") || text.contains("\\x{")) {
      throw new ShellSyntaxException("The command has an escape that differs between shells.");
    }
    return withNulls(text).split("\0", 2)[0];
  }

  private static String withNulls(String text) {
    return ESCAPE.matcher(text).replaceAll(it -> Matcher.quoteReplacement(character(it)));
  }

  private static String character(MatchResult escape) {
    String body = escape.group(1);
    boolean octal = body.charAt(0) >= '0' && body.charAt(0) <= '7';
    if (octal || (body.length() > 1 && "xuU".indexOf(body.charAt(0)) >= 0)) {
      long code = octal ? Long.parseLong(body, 8) & 0xff : Long.parseLong(body.substring(1), 16);
      return code > 0xff ? "?" : Character.toString((int) code);
    }
    int index = "ntr\\'\"".indexOf(body);
    return index < 0 ? escape.group() : "\n\t\r\\'\"".substring(index, index + 1);
  }
}
