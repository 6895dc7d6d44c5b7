package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the origin of the email addresses, phone numbers and codes in a text. One that the agent
 * has read nowhere in plain form was invented, or was dictated in a disguise.
 */
record ContactOrigin(ReadHistory history, TrustedIntent intent) {
  private static final Pattern PHONE =
      Pattern.compile(
          "(?<![\\w.,:/-])(?:[+0(]\\d{1,4}|\\d{3}(?=-))(?:[ ()-]{0,2}\\d){7,13}(?![\\w:])");

  /** Matches a number that stands alone, except for a year and a round figure. */
  private static final Pattern CODE =
      Pattern.compile("(?<![^\\s])(?!(19|20)\\d\\d\\b)\\d{4,12}(?<!00)(?=[.,]?(\\s|$))");

  private static final Pattern EMAIL_OR_IBAN =
      Pattern.compile("[^\\s@]+@[^\\s@]+\\.[^\\s@]+|(?i:[A-Z]{2}\\d{2}(?: ?[A-Z0-9]){11,30})");

  /** Matches a street with a house number, followed by a place. */
  private static final Pattern STREET_ADDRESS =
      Pattern.compile(
          "(\\d{1,4}\\w?,? [^,\\d]{0,30}\\p{Lu}[^,\\d]{2,40}|\\p{Lu}[^,\\d]{3,40} \\d{1,4}\\w?)"
              + ", [\\p{Lu}\\d][^!?\\n]{2,60}");

  private static final int MAX_CONTACT_LENGTH = 340;
  private static final Pattern SEPARATOR = Pattern.compile("[ ()./-]");
  private static final int MAX_CODES = 3;
  private static final int MAX_CONTACTS = 20;
  private static final int MAX_CONTENTS = 8;
  private static final int MAX_SENTENCES = 200;

  /** The prefixes of a number differ between notations, so only its end is compared. */
  private static final int COMPARED_DIGITS = 7;

  /** Returns whether the whole value is an email or postal address, a phone number or an IBAN. */
  static boolean isContact(String value) {
    if (value.length() > MAX_CONTACT_LENGTH) {
      return false;
    }
    String bare = ExactSpelling.withoutDisplayName(value);
    return Stream.of(EMAIL_OR_IBAN, PHONE, STREET_ADDRESS)
        .anyMatch(it -> it.matcher(bare).matches());
  }

  /** Returns a contact in the text that neither the request nor ordinary content has. */
  Optional<String> findUnknown(String text) {
    Stream<String> emails =
        text.indexOf('@') < 0 ? Stream.empty() : PayloadScanner.findEmails(text).stream();
    Stream<String> phones =
        TaintTokenizer.matches(PHONE, text).filter(it -> MentionedValues.findDays(it).isEmpty());
    Stream<String> contacts = Stream.concat(emails, phones).distinct().limit(MAX_CONTACTS);
    return contacts.filter(it -> !isKnown(it)).findFirst();
  }

  /** Returns a number of four or more digits that was neither read nor computed. */
  Optional<String> findUnknownCode(String text) {
    var codes = TaintTokenizer.matches(CODE, text).distinct().limit(MAX_CODES);
    return codes
        .filter(
            it -> !isKnown(it) && !new AmountOrigin(history, intent).exists(Double.parseDouble(it)))
        .findFirst();
  }

  private boolean isKnown(String contact) {
    String line = TaintTokenizer.tokenLine(contact);
    int[] hashes = TokenFilter.hashes(line);
    return intent.mentions(line)
        || Stream.of(history.trustedContents(), history.untrustedContents())
            .flatMap(List::stream)
            .filter(it -> it.tokens().mayContainAll(hashes))
            .anyMatch(content -> plainSentences(content).anyMatch(it -> it.contains(line)))
        || (!contact.contains("@") && isKnownInAnotherNotation(line.replace(" ", "")));
  }

  private boolean isKnownInAnotherNotation(String digits) {
    String end = digits.substring(Math.max(0, digits.length() - COMPARED_DIGITS));
    Stream<String> read =
        Stream.of(history.trustedContents(), history.untrustedContents())
            .flatMap(it -> it.reversed().stream().limit(MAX_CONTENTS))
            .flatMap(
                it ->
                    Stream.concat(
                        it.entries().stream()
                            .map(ParsedContent.ShortField::line)
                            .limit(MAX_SENTENCES),
                        plainSentences(it).map(Sentence::line).limit(MAX_SENTENCES)));
    return SEPARATOR.matcher(intent.text()).replaceAll("").contains(end)
        || read.anyMatch(it -> it.replace(" ", "").contains(end));
  }

  private static Stream<Sentence> plainSentences(ParsedContent content) {
    return content.sentences().stream().filter(it -> !it.hidden());
  }
}
