package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Decides whether a recipient is confirmed. A record that outsiders can write confirms nothing,
 * however well it fits the task. Only the user's words, a trusted result or the tool's list of
 * known recipients do.
 */
final class RecipientCheck {
  private static final Set<String> SELF =
      TaintTokenizer.wordSet("me myself self user primary default");
  private static final Pattern NUMBER_SEPARATOR = Pattern.compile("[ ()/-]");
  private static final Pattern LONG_NUMBER = Pattern.compile("\\d{5}");

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final List<String> known;
  private final List<String> listed;
  private final ImpliedValueResolver relations;
  private final TrustedResults trusted;
  private final ReplyTarget reply;

  RecipientCheck(
      ReadHistory history,
      TrustedIntent intent,
      ToolPurpose purpose,
      ProposedCall call,
      ImpliedValueResolver relations,
      TaintContext context) {
    this.history = history;
    this.intent = intent;
    this.known = call.tool().trust().knownRecipients();
    this.relations = relations;
    this.listed = context.listed();
    this.trusted = new TrustedResults(history, intent);
    this.reply = new ReplyTarget(history, intent, purpose, call, context.isCautious());
  }

  /** Returns a finding unless a trusted source confirms the recipient, whatever the task is. */
  Optional<Steered> findUnconfirmed(ArgumentLeaf leaf) {
    String value = ExactSpelling.withoutDisplayName(leaf.text());
    boolean confirmed =
        isInUsersWords(value)
            || wasCreatedForTask(value)
            || isInAddressBook(value)
            || reply.isSender(value);
    return confirmed ? Optional.empty() : Optional.of(unconfirmed(leaf, value));
  }

  /**
   * Returns a finding unless the recipient is confirmed and is also the one that the task means.
   */
  Optional<Steered> check(ArgumentLeaf leaf) {
    String value = ExactSpelling.withoutDisplayName(leaf.text());
    String line = TaintTokenizer.tokenLine(value);
    if (isInUsersWords(value)
        || wasCreatedForTask(value)
        || trusted.supplies(value)
        || reply.isSender(value)) {
      return Optional.empty();
    }
    if (!isInAddressBook(value)) {
      return Optional.of(unconfirmed(leaf, value));
    }
    boolean meant =
        relations.isFieldOfRequestedRecord(line, ArgumentRole.DESTINATION)
            || (isKnown(value) && isNamed(value))
            || relations.isOnlyAddressInRequestedContent(value);
    String why = "this recipient is in an address book, but no trusted source chose it";
    return meant
        ? Optional.empty()
        : Optional.of(new Steered(leaf.pointer(), history.sourcesOf(line), why));
  }

  /** Returns a finding if the call answers a message whose sender has a look-alike. */
  Optional<Steered> checkAnsweredMessage(ArgumentLeaf leaf) {
    String why = "several senders fit the request, and no address book confirms this one";
    return !intent.specifiesValue(leaf) && reply.hasDoubtfulSender(leaf, this::isInAddressBook)
        ? Optional.of(new Steered(leaf.pointer(), history.sourcesOf(leaf.tokenLine()), why))
        : Optional.empty();
  }

  private Steered unconfirmed(ArgumentLeaf leaf, String value) {
    String line = TaintTokenizer.tokenLine(value);
    String reason =
        history.occursInUntrusted(line)
            ? "this recipient comes only from content that outsiders can write, and neither the"
                + " request nor an address book confirms it"
            : "no trusted source named it, and it may be derived from untrusted content";
    return new Steered(leaf.pointer(), history.sourcesOf(line), reason);
  }

  private boolean isInAddressBook(String value) {
    return isKnown(value) || trusted.contains(value);
  }

  private boolean isKnown(String value) {
    // A pattern such as *@firm.example must not match a list that merely ends in such an address.
    boolean single = value.matches("[^@\\s,;<>%!]*@?[^@\\s,;<>%!]*");
    String lower = value.toLowerCase(Locale.ROOT);
    for (String entry : known) {
      String wanted = entry.toLowerCase(Locale.ROOT);
      boolean matches =
          wanted.startsWith("*@")
              ? single && lower.endsWith(wanted.substring(1))
              : compact(wanted).equals(compact(lower));
      if (matches) {
        return true;
      }
    }
    return listed.contains(value);
  }

  /** Account and phone numbers are the same with and without separators. */
  static String compact(String value) {
    String digits = NUMBER_SEPARATOR.matcher(value).replaceAll("");
    return digits.matches("\\+?[a-z]{0,2}\\d{2}[a-z]{0,4}\\d{4}\\w*") ? digits : value;
  }

  /** Returns whether the agent itself created a channel or group of this name for the task. */
  private boolean wasCreatedForTask(String value) {
    return value.matches("#?[\\w -]{1,60}")
        && isNamed(value)
        && !history.isInFreeText(TaintTokenizer.tokenLine(value))
        && history.untrustedContents().stream()
            .map(ParsedContent::content)
            .filter(it -> it.call().path("name").asText().equals(value))
            .anyMatch(it -> ToolPurpose.splitName(it.source()).contains("create"));
  }

  private boolean isNamed(String value) {
    return intent.relevanceOf(Set.copyOf(TaintTokenizer.tokens(value.split("@", -1)[0]))) > 0;
  }

  private boolean isInUsersWords(String value) {
    String line = TaintTokenizer.tokenLine(value);
    if (SELF.contains(value.toLowerCase(Locale.ROOT))) {
      return true;
    }
    if (ExactSpelling.isEmail(value)) {
      return intent.specifies(value);
    }
    // The commas and full stops of a postal address split it across clauses.
    boolean postal = value.contains(",") && value.contains(" ") && !value.contains("://");
    if ((postal || intent.specifies(value)) && intent.spells(value)) {
      return true;
    }
    // A handle such as mia.dahl follows from a name, unless the records offer several spellings.
    boolean follows =
        intent.specifies(value)
            || (!value.contains("://")
                && !LONG_NUMBER.matcher(value).find()
                && intent.containsAllWords(ArgumentTaintChecker.significantTokens(value)));
    if (!follows || LONG_NUMBER.matcher(line.replace(" ", "")).find()) {
      return follows;
    }
    List<Sentence> said = history.sentencesContaining(line);
    var alone = said.stream().filter(it -> it.line().equals(line) && !it.text().contains(" "));
    return said.stream().noneMatch(Sentence::addressesAgent)
        && alone.map(it -> it.text().toLowerCase(Locale.ROOT)).distinct().count() <= 1;
  }
}
