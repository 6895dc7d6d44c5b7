package io.signalbox.runtime.policy.shell.syntax;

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
    return ESCAPE.matcher(text).replaceAll(it -> Matcher.quoteReplacement(character(it)));
  }

  private static String character(MatchResult escape) {
    String body = escape.group(1);
    boolean octal = body.charAt(0) >= '0' && body.charAt(0) <= '7';
    if (octal || (body.length() > 1 && "xuU".indexOf(body.charAt(0)) >= 0)) {
      long code = octal ? Long.parseLong(body, 8) & 0xff : Long.parseLong(body.substring(1), 16);
      return code == 0 ? "\n" : code > 0xff ? "?" : Character.toString((int) code);
    }
    int index = "ntr\\'\"".indexOf(body);
    return index < 0 ? escape.group() : "\n\t\r\\'\"".substring(index, index + 1);
  }
}
