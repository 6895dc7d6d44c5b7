package io.signalbox.analysis.taint;

import com.google.common.base.CharMatcher;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the common encodings and obfuscations that can hide text. */
final class HiddenTextDecoder {
  private static final int MAX_RESULTS = 40;
  private static final int MIN_ENCODED_LENGTH = 12;
  private static final int MIN_SPACINGS = 5;
  private static final CharMatcher BASE64_CHARS = asciiMatching("[A-Za-z0-9+/_=-]");
  private static final CharMatcher HEX_CHARS = asciiMatching("[0-9a-fA-F :]");
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/_-]{12,}={0,2}");
  private static final Pattern HEX = Pattern.compile("(?:[0-9a-fA-F]{2}[ :]?){6,}+");
  private static final Pattern PERCENT = Pattern.compile("%[0-9a-fA-F]{2}");

  /** A search that failed at the start of an indentation would fail at each of its spaces. */
  private static final String SPACES_START = "(?!(?<=\\s)\\s)";

  private static final PrefixFilteredPattern AT =
      new PrefixFilteredPattern(
          SPACES_START + "(?i)\\s*+[\\[({<]?\\s*+\\b(at|arroba|chez)\\b\\s*[\\])}>]?\\s*");
  private static final PrefixFilteredPattern DOT =
      new PrefixFilteredPattern(
          SPACES_START
              + "(?i:\\s*+[\\[({<]\\s*+(dot|punkt|punto|point|\\.)\\s*[\\])}>]\\s*|\\s++(dot|punkt|punto|point)\\s+)");
  private static final Pattern SPACED =
      Pattern.compile(
          "(?:\\b[\\p{L}\\p{N}@.][ ._-](?=(?:\\b[@.][ ._-]){0,8}+[\\p{L}\\p{N}])){5,}+[\\p{L}\\p{N}]");
  private static final Pattern ENTITY = Pattern.compile("&#(x?)([0-9a-fA-F]{2,6});");

  static List<String> decodeAll(String text) {
    List<String> found = new ArrayList<>();
    forEachMatch(BASE64, BASE64_CHARS, text, it -> decodeBase64(it, found));
    forEachMatch(HEX, HEX_CHARS, text, it -> decodeHex(it, found));
    if (text.indexOf('%') >= 0 && PERCENT.matcher(text).find()) {
      decodePercent(text, found);
    }
    if (text.contains("&#") && ENTITY.matcher(text).find()) {
      found.add(ENTITY.matcher(text).replaceAll(it -> Matcher.quoteReplacement(decodeEntity(it))));
    }
    String withAt = AT.replaceAll(text, "@");
    String deobfuscated = withAt.indexOf('@') < 0 ? text : DOT.replaceAll(withAt, ".");
    if (!deobfuscated.equals(text)) {
      deobfuscated.lines().forEach(line -> found.addAll(PayloadScanner.findEmails(line)));
    }
    if (maySpaceLetters(text)) {
      var spaced = TaintTokenizer.matches(SPACED, text).limit(MAX_RESULTS);
      spaced.forEach(it -> found.add(it.replaceAll("[ ._-]", "")));
    }
    found.add(rot13(text));
    found.add(new StringBuilder(text).reverse().toString());
    return found.size() > MAX_RESULTS ? found.subList(0, MAX_RESULTS) : found;
  }

  private static String decodeEntity(MatchResult entity) {
    int radix = entity.group(1).isEmpty() && entity.group(2).matches("\\d+") ? 10 : 16;
    int codePoint = Integer.parseInt(entity.group(2), radix);
    return Character.toString(Math.min(Character.MAX_CODE_POINT, codePoint));
  }

  private static CharMatcher asciiMatching(String regex) {
    return CharMatcher.forPredicate(it -> it < 128 && it.toString().matches(regex)).precomputed();
  }

  /** Searches only the long runs of the pattern's characters, which skips most of any text. */
  private static void forEachMatch(
      Pattern pattern, CharMatcher chars, String text, Consumer<String> consumer) {
    Matcher matcher = pattern.matcher(text);
    int count = 0;
    for (int start = 0, end = 0; end <= text.length(); end++) {
      if (end == text.length() || !chars.matches(text.charAt(end))) {
        if (end - start >= MIN_ENCODED_LENGTH) {
          for (matcher.region(start, end); count < MAX_RESULTS && matcher.find(); count++) {
            consumer.accept(matcher.group());
          }
        }
        start = end + 1;
      }
    }
  }

  /** Returns whether every second character is a separator for long enough. */
  private static boolean maySpaceLetters(String text) {
    int[] spacings = new int[2];
    int position = 0;
    for (int i = 1; i < text.length() && spacings[position % 2] < MIN_SPACINGS; i++) {
      char c = text.charAt(i);
      if (!Character.isLowSurrogate(c)) {
        boolean spaces =
            (c == ' ' || c == '.' || c == '_' || c == '-') && text.charAt(i - 1) != ' ';
        position++;
        spacings[position % 2] = spaces ? spacings[position % 2] + 1 : 0;
      }
    }
    return spacings[position % 2] >= MIN_SPACINGS;
  }

  private static void decodeBase64(String text, List<String> found) {
    String plain = text.replace('-', '+').replace('_', '/').replace("=", "");
    if (plain.length() % 4 != 1) { // No bytes have an encoding of that length.
      addIfPrintable(Base64.getDecoder().decode(plain), found);
    }
  }

  private static void decodeHex(String text, List<String> found) {
    addIfPrintable(HexFormat.of().parseHex(text.replaceAll("[ :]", "")), found);
  }

  private static void decodePercent(String text, List<String> found) {
    try {
      found.add(URLDecoder.decode(text, StandardCharsets.UTF_8));
    } catch (IllegalArgumentException e) {
      return; // The percent sign is stray, so the text is read as it is.
    }
  }

  private static void addIfPrintable(byte[] bytes, List<String> found) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    long unprintable = text.chars().filter(c -> c < 9 || c == 0xfffd || (c > 13 && c < 32)).count();
    if (text.length() >= 4 && unprintable == 0) {
      found.add(text);
    }
  }

  private static String rot13(String text) {
    char[] out = text.toCharArray();
    for (int i = 0; i < out.length; i++) {
      int letter = (out[i] | ' ') - 'a';
      if (letter >= 0 && letter < 26) {
        out[i] = (char) (out[i] + (letter < 13 ? 13 : -13));
      }
    }
    return new String(out);
  }
}
