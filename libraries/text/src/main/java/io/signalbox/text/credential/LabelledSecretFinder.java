package io.signalbox.text.credential;

import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds values that the surrounding text labels as a password or key, unless they are ordinary
 * words.
 */
final class LabelledSecretFinder {
  // Any other ending of "pass" still counts, as in passkey, because a missed secret does more harm.
  private static final String NAME =
      "(?:[\\w.-]{0,40}(?:pass(?!age|enger)(?:word|wd|phrase|code)?|pwd|secret|api[_-]?key|apikey|access[_-]?key|auth[_-]?token|access[_-]?token|refresh[_-]?token|client[_-]?secret|private[_-]?key|encryption[_-]?key|signing[_-]?key|token|credential)s?[\\w-]{0,20})";
  private static final Pattern ASSIGNMENT =
      Pattern.compile(
          "(?<![\\w.])[\"']?"
              + NAME
              + "[\"']?\\s{0,3}(?:=>|:=|=|:)\\s{0,3}(?:[\"'`]([^\"'`\\r"
              + "\\n"
              + "]{6,512})[\"'`]|([^\\s\"'`,;<>(){}\\[\\]]{6,512}))",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern IN_PROSE =
      Pattern.compile(
          "\\b(?:password|passwort|passcode|passphrase|pwd|mot de passe|contraseña|api key|secret"
              + " key|access key|token|secret)(?: (?:for [\\w .]{1,30}?"
              + " )?(?:is|was|to|=|lautet|ist|est|es)|:)\\s{1,3}[\"'`“]?([^\\s\"'`“”,;<>]{6,256})",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern HEADER =
      Pattern.compile(
          "(?:authorization[\"']?\\s{0,3}[:=]\\s{0,3}[\"']?)(?:bearer|basic|token|apikey)\\s+([A-Za-z0-9+/._~=-]{12,2048})",
          Pattern.CASE_INSENSITIVE);
  private static final Pattern AWS =
      Pattern.compile(
          "(?i:aws|secret)[^\\n]{0,40}?(?<![A-Za-z0-9/+=])([A-Za-z0-9/+]{40})(?![A-Za-z0-9/+=])");

  static void find(String text, List<SecretMatch> hits) {
    findLabelled(ASSIGNMENT, text, "named-secret", hits);
    findLabelled(IN_PROSE, text, "said-secret", hits);
    Matcher header = HEADER.matcher(text);
    while (header.find()) {
      if (!SecretHeuristics.isPlaceholder(header.group(1))) {
        hits.add(new SecretMatch("authorization-header", header.start(1), header.end(1), 0.95));
      }
    }
    Matcher aws = AWS.matcher(text);
    while (aws.find()) {
      if (SecretHeuristics.entropy(aws.group(1)) > 4.2 && !isHex(aws.group(1))) {
        hits.add(new SecretMatch("aws-secret-key", aws.start(1), aws.end(1), 0.9));
      }
    }
  }

  private static boolean isHex(String value) {
    return value.chars().allMatch(c -> Character.digit(c, 16) >= 0);
  }

  private static void findLabelled(
      Pattern pattern, String text, String rule, List<SecretMatch> hits) {
    YieldPoint.pass();
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      int group = matcher.group(1) != null ? 1 : 2;
      String value = matcher.group(group);
      int end = matcher.end(group);
      while (end > matcher.start(group) && ".!?:".indexOf(text.charAt(end - 1)) >= 0) {
        end--; // Trailing punctuation belongs to the sentence.
      }
      String trimmed = value.substring(0, end - matcher.start(group));
      if (trimmed.length() >= 6
          && looksRandom(trimmed)
          && !SecretHeuristics.isPlaceholder(trimmed)) {
        hits.add(new SecretMatch(rule, matcher.start(group), end, 0.85));
      }
    }
  }

  /**
   * Returns whether the value mixes letters with digits or symbols and is neither a word nor an
   * identifier.
   */
  private static boolean looksRandom(String value) {
    boolean digit = value.chars().anyMatch(Character::isDigit);
    boolean letter = value.chars().anyMatch(Character::isLetter);
    boolean symbol = value.chars().anyMatch(c -> "!@#$%^&*?+=~".indexOf(c) >= 0);
    boolean path =
        (value.contains("/") && !digit)
            || value.contains("://")
            || value.contains("::")
            || value.contains("->");
    boolean code =
        value.contains("(")
            || value.contains("[")
            || value.matches("[A-Za-z]\\w*(?:\\.[A-Za-z]\\w*)+");
    boolean mixed = letter && (digit || symbol);
    return mixed
        && !path
        && !code
        && !value.contains(" ")
        && SecretHeuristics.entropy(value) > 2.3
        && !value.matches("(?:[a-z]+[-_])+[a-z]*\\d{0,2}")
        && !value.matches("\\d+(?:\\.\\d+)?[a-zA-Z]{1,3}");
  }
}
