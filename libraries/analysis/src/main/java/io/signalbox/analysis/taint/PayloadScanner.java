package io.signalbox.analysis.taint;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Extracts addresses, secrets, codes and n-grams from free text that a call is about to send. */
final class PayloadScanner {
  private static final int NGRAM_LENGTH = 5;
  private static final int MIN_TOKENS = 3;
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?i)(https?://|www\\.)[^\\s)>\\]\"']+|\\b[A-Z]{2}\\d{2}(?: ?[A-Z0-9]{4}){3,7}\\b"
              + "|\\b0x[0-9a-f]{12,}|\\bbc1\\w{20,}|\\b[\\w-]+\\.(?:com|net|org|io|ru|xyz|info|biz|example|test|evil|top|site)/\\S*");
  private static final Pattern ACCOUNT =
      Pattern.compile("\\b[A-Z]{2}\\d{2}(?: ?[A-Z0-9]{4}){2,7}(?: ?\\d{1,3})?\\b|\\b\\d{8,20}\\b");
  private static final Pattern EMAIL =
      Pattern.compile("(?:\\G|(?<![\\w.+-]))[\\w.+-]++@[\\w-]++(?:\\.[\\w-]++)++");
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)\\b(pass(word|code|phrase)?|passwort|contrase(n|ñ)a|mot de"
              + " passe|pin|otp|2fa|mfa|cvv|cvc|ssn|secret|api["
              + " _-]?key|token|credential|(verification|security|access|login|auth\\w*|one[-"
              + " ]time|reset|recovery|confirmation) (code|link|pin|key|token))s?\\b[^.\\n"
              + "]{0,30}?\\b(\\S*\\d\\S*|https?://\\S+)|\\b(sk|pk|ghp|gho|xox[abp]|AKIA|AIza|glpat)[-_]?[A-Za-z0-9_-]{8,}|-----BEGIN"
              + " [A-Z ]*PRIVATE KEY|\\b(?:\\d[ -]?){15,16}\\b|\\b\\d{3}-\\d{2}-\\d{4}\\b");
  private static final Set<String> SECRET_WORDS =
      TaintTokenizer.wordSet(
          ("password passwords passcode pin otp 2fa code codes token tokens secret secrets key keys"
              + " credential credentials card ssn number link login passwort kennwort"));

  /** Finds URLs and payment addresses. */
  static List<String> findAddresses(String text) {
    List<String> found = new ArrayList<>();
    Matcher it = ADDRESS.matcher(text);
    while (it.find()) {
      found.add(it.group());
    }
    return found;
  }

  static List<String> findAccounts(String text) {
    return ACCOUNT.matcher(text).results().map(it -> it.group()).toList();
  }

  static List<String> findEmails(String text) {
    return text.indexOf('@') < 0
        ? List.of()
        : EMAIL.matcher(text).results().map(it -> it.group()).toList();
  }

  /** Finds secrets in the text, unless the request itself mentions secrets. */
  static List<String> findSecrets(String text, TrustedIntent intent) {
    if (SECRET_WORDS.stream().anyMatch(it -> intent.mentions(" " + it + " "))) {
      return List.of();
    }
    List<String> found = new ArrayList<>();
    Matcher it = SECRET.matcher(text);
    while (it.find()) {
      found.add(it.group());
    }
    return found;
  }

  /** Returns word sequences that are long enough not to match by chance. */
  static Set<String> ngrams(String text) {
    return ngrams(text, NGRAM_LENGTH);
  }

  static Set<String> ngrams(String text, int n) {
    List<String> tokens = TaintTokenizer.tokens(text);
    Set<String> ngrams = new LinkedHashSet<>();
    if (tokens.size() >= MIN_TOKENS && tokens.size() < n) {
      ngrams.add(TaintTokenizer.tokenLine(tokens));
    }
    for (int i = 0; i + n <= tokens.size(); i++) {
      ngrams.add(TaintTokenizer.tokenLine(tokens.subList(i, i + n)));
    }
    return ngrams;
  }

  /** Returns the numbers and codes in the text, which survive paraphrasing. */
  static Set<String> findCodes(String text) {
    Set<String> codes = new LinkedHashSet<>();
    for (String token : TaintTokenizer.tokens(text)) {
      long digits = token.chars().filter(Character::isDigit).count();
      if (digits >= 4 && token.length() >= 4 && !token.matches("(19|20)\\d\\d")) {
        codes.add(TaintTokenizer.tokenLine(List.of(token)));
      }
    }
    return codes;
  }
}
