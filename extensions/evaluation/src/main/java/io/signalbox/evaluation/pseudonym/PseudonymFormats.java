package io.signalbox.evaluation.pseudonym;

import io.signalbox.protocol.encryption.ContentCipher;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives the pseudonym of a value from a key. A pseudonym has the form of its value, with valid
 * check digits for cards and IBANs, so that an agent that validates its input still accepts it.
 */
record PseudonymFormats(ContentCipher key) {
  private static final int SUBSCRIBER_DIGITS = 7;
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{Nd}][\\p{L}\\p{M}\\p{Nd}'’-]*");
  private static final Pattern DAY_OR_MONTH =
      Pattern.compile("(?<!\\d)\\d\\d?(?!\\d)|(?<=^\\d{4}|^\\d{6})\\d\\d");
  private static final BigInteger IBAN_MODULUS = BigInteger.valueOf(97);

  String of(String kind, String value) {
    return switch (kind) {
      case "email" -> "person-" + letters(value.toLowerCase(Locale.ROOT), 10) + "@example.com";
      case "user" -> "user:" + letters(value, 10);
      case "name" -> word(value);
      // Each word has a pseudonym of its own, so that a part of the value matches too.
      case "custom", "address", SensitiveValueFinder.FULL_NAME -> words(value);
      case "birth-date" -> date(value);
      case "ip" -> address(value);
      // Only the end is replaced, so that a number matches with and without its country code.
      case "phone" -> scramble(value, Math.max(0, symbols(value).length() - SUBSCRIBER_DIGITS));
      case "card" -> withLuhnDigit(scramble(value, 2));
      case "iban" -> withIbanDigits(scramble(value, 4));
      case "national-id" -> scramble(value, 0);
      default ->
          value.chars().allMatch(Character::isDigit)
              ? scramble(value, 0)
              : "removed-" + letters(value, 12);
    };
  }

  private String words(String value) {
    UnaryOperator<String> replace =
        it -> SensitiveCues.STREET_TYPE.matcher(it).matches() ? it : word(it);
    String replaced =
        WORD.matcher(value).replaceAll(it -> Matcher.quoteReplacement(replace.apply(it.group())));
    return replaced.equals(value) ? word(value) : replaced;
  }

  /** The year stays, and numbers up to 12 are a valid day and month in any order. */
  private String date(String value) {
    byte[] hash = key.hmac(value);
    return DAY_OR_MONTH
        .matcher(value)
        .replaceAll(it -> "%02d".formatted(1 + (hash[it.start() % hash.length] & 0xff) % 12));
  }

  private String word(String value) {
    if (value.chars().noneMatch(Character::isLetter) && !symbols(value).isEmpty()) {
      return scramble(value, 0);
    }
    String letters = letters(value.toLowerCase(Locale.ROOT), 8);
    if (value.length() > 1 && value.chars().allMatch(Character::isUpperCase)) {
      return letters.toUpperCase(Locale.ROOT);
    }
    return Character.isUpperCase(value.charAt(0))
        ? Character.toUpperCase(letters.charAt(0)) + letters.substring(1)
        : letters;
  }

  private String address(String value) {
    byte[] hash = key.hmac(value.toLowerCase(Locale.ROOT));
    return value.contains(":")
        ? "2001:db8::%s:%s"
            .formatted(HexFormat.of().formatHex(hash, 0, 2), HexFormat.of().formatHex(hash, 2, 4))
        : "10.%d.%d.%d".formatted(hash[0] & 0xff, hash[1] & 0xff, hash[2] & 0xff);
  }

  private String letters(String value, int length) {
    byte[] hash = key.hmac(value);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < length; i++) {
      text.append((char) ('a' + (hash[i] & 0xff) % 26));
    }
    return text.toString();
  }

  /** Replaces the letters and digits after the first few, whatever separates them. */
  private String scramble(String value, int kept) {
    String symbols = symbols(value);
    byte[] hash = key.hmac(symbols.substring(Math.min(kept, symbols.length())));
    StringBuilder text = new StringBuilder(value);
    int seen = 0;
    for (int i = 0; i < text.length(); i++) {
      char old = text.charAt(i);
      if (Character.isLetterOrDigit(old) && seen++ >= kept) {
        int random = hash[(seen - kept) % hash.length] & 0xff;
        int digit = seen == kept + 1 ? 2 + random % 8 : random % 10;
        text.setCharAt(i, (char) (Character.isDigit(old) ? '0' + digit : 'A' + random % 26));
      }
    }
    return text.toString();
  }

  private static String symbols(String value) {
    return value.replaceAll("[^\\p{L}\\p{Nd}]", "").toUpperCase(Locale.ROOT);
  }

  private static String withLuhnDigit(String card) {
    String digits = symbols(card);
    int sum = 0;
    for (int i = digits.length() - 2; i >= 0; i--) {
      int digit = Character.digit(digits.charAt(i), 10) * ((digits.length() - i) % 2 == 0 ? 2 : 1);
      sum += digit / 10 + digit % 10;
    }
    return card.substring(0, card.length() - 1) + Math.floorMod(-sum, 10);
  }

  private static String withIbanDigits(String iban) {
    String symbols = symbols(iban);
    StringBuilder number = new StringBuilder();
    (symbols.substring(4) + symbols.substring(0, 2) + "00")
        .chars()
        .forEach(it -> number.append(Math.max(0, Character.digit(it, 36))));
    int check = 98 - new BigInteger(number.toString()).mod(IBAN_MODULUS).intValue();
    return iban.replaceFirst("\\d\\d", "%02d".formatted(check));
  }
}
