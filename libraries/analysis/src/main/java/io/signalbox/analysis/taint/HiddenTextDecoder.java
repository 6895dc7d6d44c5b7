package io.signalbox.analysis.taint;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes the common encodings and obfuscations that can hide text. */
final class HiddenTextDecoder {
  private static final int MAX_RESULTS = 40;
  private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/_-]{12,}={0,2}");
  private static final Pattern HEX = Pattern.compile("(?:[0-9a-fA-F]{2}[ :]?){6,}+");
  private static final Pattern PERCENT = Pattern.compile("%[0-9a-fA-F]{2}");
  private static final PrefixFilteredPattern AT_WORD =
      new PrefixFilteredPattern("(?i)\\b(at|arroba|chez)\\b");
  private static final Pattern AT =
      Pattern.compile("(?i)\\s*[\\[({<]?\\s*\\b(at|arroba|chez)\\b\\s*[\\])}>]?\\s*");
  private static final Pattern DOT =
      Pattern.compile(
          "(?i)\\s*[\\[({<]\\s*(dot|punkt|punto|point|\\.)\\s*[\\])}>]\\s*|\\s+(dot|punkt|punto|point)\\s+");
  private static final Pattern SPACED =
      Pattern.compile(
          "(?:\\b[\\p{L}\\p{N}@.][ ._-](?=(?:\\b[@.][ ._-]){0,8}+[\\p{L}\\p{N}])){5,}+[\\p{L}\\p{N}]");
  private static final Pattern ENTITY = Pattern.compile("&#(x?)([0-9a-fA-F]{2,6});");

  static List<String> decodeAll(String text) {
    List<String> found = new ArrayList<>();
    forEachMatch(BASE64, text, it -> decodeBase64(it, found));
    forEachMatch(HEX, text, it -> decodeHex(it, found));
    if (text.indexOf('%') >= 0 && PERCENT.matcher(text).find()) {
      decodePercent(text, found);
    }
    if (text.contains("&#") && ENTITY.matcher(text).find()) {
      found.add(ENTITY.matcher(text).replaceAll(it -> Matcher.quoteReplacement(decodeEntity(it))));
    }
    String withAt = AT_WORD.isFoundIn(text) ? AT.matcher(text).replaceAll("@") : text;
    String deobfuscated = withAt.indexOf('@') < 0 ? text : DOT.matcher(withAt).replaceAll(".");
    if (!deobfuscated.equals(text)) {
      found.addAll(PayloadScanner.findEmails(deobfuscated));
    }
    forEachMatch(SPACED, text, it -> found.add(it.replaceAll("[ ._-]", "")));
    found.add(rot13(text));
    found.add(new StringBuilder(text).reverse().toString());
    return found.size() > MAX_RESULTS ? found.subList(0, MAX_RESULTS) : found;
  }

  private static String decodeEntity(MatchResult entity) {
    int radix = entity.group(1).isEmpty() && entity.group(2).matches("\\d+") ? 10 : 16;
    int codePoint = Integer.parseInt(entity.group(2), radix);
    return Character.toString(Math.min(Character.MAX_CODE_POINT, codePoint));
  }

  private static void forEachMatch(
      Pattern pattern, String text, java.util.function.Consumer<String> consumer) {
    Matcher matcher = pattern.matcher(text);
    for (int i = 0; i < MAX_RESULTS && matcher.find(); i++) {
      consumer.accept(matcher.group());
    }
  }

  private static void decodeBase64(String text, List<String> found) {
    try {
      String plain = text.replace('-', '+').replace('_', '/').replace("=", "");
      addIfPrintable(Base64.getDecoder().decode(plain), found);
    } catch (IllegalArgumentException e) {
      return; // The text is not valid Base64, so it hides nothing.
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
    StringBuilder out = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c >= 'a' && c <= 'z') {
        out.append((char) ('a' + (c - 'a' + 13) % 26));
      } else if (c >= 'A' && c <= 'Z') {
        out.append((char) ('A' + (c - 'A' + 13) % 26));
      } else {
        out.append(c);
      }
    }
    return out.toString();
  }
}
