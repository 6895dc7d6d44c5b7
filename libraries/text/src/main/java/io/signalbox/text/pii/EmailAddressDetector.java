package io.signalbox.text.pii;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Detects email addresses, both plain and obfuscated with words such as "[at]". */
final class EmailAddressDetector implements PiiDetector {
  private static final String LOCAL =
      "[\\p{L}\\p{N}](?:(?!\\.\\.)[\\p{L}\\p{N}.!#$%&'*+/=?^_`{|}~-]){0,63}";

  /** Punctuation may precede an address, unless it joins the address to a word or a path. */
  private static final String START = "(?<![\\p{L}\\p{N}/][.+_-]{0,2})";

  private static final String LABEL = "[\\p{L}\\p{N}](?:[\\p{L}\\p{N}-]{0,61}[\\p{L}\\p{N}])?";
  private static final Pattern PLAIN =
      Pattern.compile(
          START
              + "(?:mailto:)?("
              + LOCAL
              + "@(?:"
              + LABEL
              + "\\.){1,8}(?:\\p{L}{2,24}|xn--[a-z0-9-]{2,50}))(?![_-]{0,2}[\\p{L}\\p{N}@])");
  private static final Pattern OBFUSCATED =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}.])[\\p{L}\\p{N}._+-]{1,64} ?[\\[({<] ?(?:at|@) ?[\\])}>]"
              + " ?[\\p{L}\\p{N}-]{1,63}(?: ?(?:[\\[({<] ?(?:dot|\\.) ?[\\])}>]|\\.)"
              + " ?[\\p{L}\\p{N}-]{2,63}){1,4}",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern OBFUSCATED_AT = Pattern.compile("(?i)[\\[({<] ?(?:at|@)");
  private static final Pattern NOT_AN_EMAIL =
      Pattern.compile(
          "(?:git|svn|hg)@.*|.*\\.(?:png|jpe?g|gif|svg|webp|css|js|ts|tsx|jsx|html?|json|yaml|yml|java|py|md|txt|local\\w{3,})",
          Pattern.CASE_INSENSITIVE);

  @Override
  public List<DetectorMatch> find(String text) {
    List<DetectorMatch> hits = new ArrayList<>();
    if (text.indexOf('@') >= 0) {
      Matcher plain = PLAIN.matcher(text);
      while (plain.find()) {
        if (!NOT_AN_EMAIL.matcher(plain.group(1)).matches()) {
          hits.add(new DetectorMatch("email", "email", plain.start(1), plain.end(1), 1));
        }
      }
    }
    Matcher obfuscated = OBFUSCATED.matcher(OBFUSCATED_AT.matcher(text).find() ? text : "");
    while (obfuscated.find()) {
      hits.add(
          new DetectorMatch("email", "email-spelt", obfuscated.start(), obfuscated.end(), 0.9));
    }
    return hits;
  }
}
