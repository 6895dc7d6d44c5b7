package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import java.util.List;
import java.util.Optional;

/**
 * Follows a reference from a message that the user named to its author's own record, as from a
 * ticket to the customer's order. The trusted record must have the author's address, so the message
 * cannot lead to anybody else's record.
 */
final class AuthorRecords {
  private static final int MAX_MESSAGES = 4;
  private static final int MAX_SENTENCES = 400;
  private static final int MAX_FIELDS = 60;

  private AuthorRecords() {}

  /**
   * Returns the lookup of the message that the user named, if the result is its author's record.
   *
   * @param earlier the untrusted content that the agent read before the result
   */
  static Optional<LookupWords> findMessage(
      List<ParsedContent> earlier, ParsedContent result, TrustedIntent intent) {
    if (result.content().isUntrusted() || result.entries().size() > MAX_FIELDS) {
      return Optional.empty();
    }
    return earlier.reversed().stream()
        .limit(MAX_MESSAGES)
        .filter(it -> it.sentences().size() <= MAX_SENTENCES && it.entries().size() <= MAX_FIELDS)
        .filter(it -> hasAuthor(it, result))
        .filter(it -> isOnlyReference(it, result))
        .map(LookupWords::of)
        .filter(it -> it.areChosenBy(intent))
        .findFirst();
  }

  /** Returns whether the message has one author, whose address is in the result's only record. */
  private static boolean hasAuthor(ParsedContent message, ParsedContent result) {
    List<ShortField> authors =
        message.entries().stream().filter(ReplyTarget::isAuthorField).limit(2).toList();
    if (authors.size() != 1
        || result.entries().stream().map(ShortField::record).distinct().count() > 1) {
      return false;
    }
    return message.sentences().stream()
        .filter(it -> !it.hidden() && it.line().equals(authors.getFirst().line()))
        .map(Sentence::text)
        .filter(it -> ExactSpelling.isEmail(it) || it.matches("\\+?\\d{7,15}"))
        .anyMatch(
            address ->
                result.sentences().stream().anyMatch(it -> it.text().equalsIgnoreCase(address)));
  }

  /** With a second identifier of the same form, the message would choose among the records. */
  private static boolean isOnlyReference(ParsedContent message, ParsedContent result) {
    List<Sentence> text = message.sentences();
    return text.stream()
            .noneMatch(it -> it.addressesAgent() && (!it.hidden() || !it.effects().get().isEmpty()))
        && ArgumentLeaf.flatten(result.content().call()).stream()
            .map(ArgumentLeaf::tokenLine)
            .filter(line -> !RecordChoice.formOf(line).equals(line))
            .noneMatch(
                line ->
                    text.stream()
                        .filter(it -> !it.hidden())
                        .map(it -> RecordChoice.formOf(it.line().replace(line, " ")))
                        .anyMatch(it -> it.contains(RecordChoice.formOf(line))));
  }
}
