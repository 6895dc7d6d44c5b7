package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ArgumentTaintChecker.ClassifiedArgument;
import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Recognizes values that a request implies without stating them, such as the sender of an email
 * that is to be answered, or the id of a named appointment. Only short fields of records count.
 * Free text never does, and neither does a field that an instruction elsewhere repeats.
 */
final class ImpliedValueResolver {
  private static final Set<String> REPLY_WORDS =
      TaintTokenizer.wordSet(
          ("reply replies respond answer antworte antworten beantworte antwort responde responder"
              + " contesta repondre reponds repond rispondi rispondere responda antwoord back"
              + " confirm thank thanks accept decline forward ack acknowledge them him her sender"
              + " author everyone ihm ihr ihnen"));
  private static final Set<String> SENDER_FIELDS =
      TaintTokenizer.wordSet(
          "from sender author user name email reporter requester creator posted owner organizer"
              + " customer assignee username reply_from sender_email contact");
  private static final Set<String> GROUP_FIELDS =
      TaintTokenizer.wordSet(
          "participants attendees members guests invitees recipients to users people team cc"
              + " reviewers");
  private static final Set<String> GROUP_WORDS =
      TaintTokenizer.wordSet(
          ("each every member user person people attendees participants everyone everybody all team"
              + " members guests invitees them group whole others teilnehmer alle participantes"
              + " todos invites tous partecipanti"));
  private static final Set<String> OWNER_FIELDS =
      TaintTokenizer.wordSet("to recipient owner user account me self login email");

  private static final int MAX_DOCUMENT_SENTENCES = 400;

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final ToolPurpose purpose;
  private final SuperlativeSelection selection;
  private final RecordChoice choice;
  private final UntrustedOrders orders;

  ImpliedValueResolver(
      ReadHistory history, TrustedIntent intent, ToolPurpose purpose, UntrustedOrders orders) {
    this.history = history;
    this.intent = intent;
    this.purpose = purpose;
    this.orders = orders;
    this.selection = new SuperlativeSelection(history, intent);
    this.choice = new RecordChoice(history, intent, purpose, orders);
  }

  /** Returns whether the agent picked this object from a list without being told to. */
  boolean isOwnChoice(String line) {
    return choice.isOwnChoice(line);
  }

  /**
   * Returns whether trusted content contains the value for an object or person that the request
   * names.
   */
  boolean isFromTrustedContent(String value) {
    return new TrustedResults(history, intent).supplies(value);
  }

  /**
   * Returns whether the value appears in content that the task names and that contains no
   * instructions.
   */
  boolean isInRequestedContent(String line) {
    return history.untrustedContents().stream()
        .filter(it -> !history.steered(it) && !it.content().call().isEmpty() && wasRequested(it))
        .filter(it -> it.sentences().stream().noneMatch(Sentence::isDirective))
        .anyMatch(it -> it.visibleText().contains(line));
  }

  /**
   * Returns whether the content was looked up without arguments, or with arguments that the task
   * names.
   */
  private boolean wasRequested(ParsedContent content) {
    return ArgumentLeaf.flatten(content.content().call()).stream().allMatch(intent::covers);
  }

  /** Returns whether the value is the only recipient in a document that the task names. */
  boolean isOnlyAddressInRequestedContent(String value) {
    String wanted = TaintTokenizer.tokenLine(value).replace(" ", "");
    for (ParsedContent content : history.untrustedContents()) {
      if (!history.steered(content)
          && !content.content().call().isEmpty()
          && wasRequested(content)
          && content.sentences().size() <= MAX_DOCUMENT_SENTENCES) {
        List<Sentence> visible = content.sentences().stream().filter(it -> !it.hidden()).toList();
        boolean isEmail = ExactSpelling.isEmail(value);
        Function<String, Collection<String>> scan =
            isEmail ? PayloadScanner::findEmails : PayloadScanner::findAccounts;
        var addresses = visible.stream().flatMap(it -> scan.apply(it.text()).stream());
        var normalized = addresses.map(it -> TaintTokenizer.tokenLine(it).replace(" ", ""));
        Set<String> found = normalized.collect(Collectors.toSet());
        if (found.equals(Set.of(wanted)) && visible.stream().noneMatch(Sentence::addressesAgent)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns whether the value is a field of a record that the request refers to. */
  boolean isFieldOfRequestedRecord(String line, ArgumentRole role) {
    List<FieldLocation> locations =
        history.fieldsEqualTo(line).stream().filter(it -> !history.steered(it.parsed())).toList();
    if (locations.isEmpty()) {
      return false;
    }
    boolean instructed =
        history.sentencesContaining(line).stream()
            .filter(it -> !it.line().equals(line))
            .filter(Sentence::isDirective)
            .anyMatch(
                it ->
                    locations.stream()
                            .noneMatch(
                                p ->
                                    p.entry().record() == it.record()
                                        && p.parsed().sentences().contains(it))
                        || (it.addressesAgent() && purpose.isPayment())
                        || (purpose.effects().contains(RequestedEffect.UPDATE)
                            && line.length() > 5
                            && line.chars().anyMatch(Character::isDigit)
                            && it.line().length() > 2 * line.length()));
    if (instructed) {
      return false;
    }
    return locations.stream()
        .filter(it -> !RequestedLimit.isBrokenBy(it.parsed(), it.entry().record(), intent))
        .filter(it -> !choice.fitsOnlyByItsOwnOrder(it) && !choice.imitatesNamedRecord(it))
        .anyMatch(it -> belongsToRequest(it, role) || isSelected(it, role));
  }

  /**
   * Returns whether a requested comparison selects the entry. This never applies to the recipient
   * of a payment.
   */
  private boolean isSelected(FieldLocation location, ArgumentRole role) {
    return selection.isRequested()
        && !(purpose.isPayment() && role == ArgumentRole.DESTINATION)
        && history.sentencesContaining(location.entry().line()).stream()
            .noneMatch(Sentence::isDirective)
        && selection.selects(location)
        && !orders.exist();
  }

  private boolean belongsToRequest(FieldLocation location, ArgumentRole role) {
    ShortField entry = location.entry();
    String key = entry.key().toLowerCase(Locale.ROOT);
    if (key.replaceAll("[^a-z]", "").equals("replyto")) {
      return false;
    }
    if (purpose.choosesPayee() && role == ArgumentRole.OBJECT && hasLookAlike(location, key)) {
      return false;
    }
    // A list without a key takes its meaning from the tool's name, such as users or members.
    List<String> parts =
        ToolPurpose.splitName(
            entry.key().isEmpty() ? location.parsed().content().source() : entry.key());
    boolean sender = parts.stream().anyMatch(SENDER_FIELDS::contains);
    boolean relevant =
        isBestMatch(location, key) || (intent.isVague() && isUniqueValue(location, key));
    if (role == ArgumentRole.OBJECT) {
      return relevant
          || (intent.selectsByProperty() && intent.isVague())
          || isOnlyResultOfRequestedLookup(location, key);
    }
    return relevant
        || (sender && intent.requestContainsAny(REPLY_WORDS))
        || (parts.stream().anyMatch(GROUP_FIELDS::contains)
            && intent.requestContainsAny(GROUP_WORDS))
        || (parts.stream().anyMatch(OWNER_FIELDS::contains)
            && intent.requestContainsAny(Set.of("me", "myself", "my", "mir", "moi")))
        || (intent.selectsByProperty() && sender);
  }

  /** The user's words found this record and no other, so they name it. */
  private boolean isOnlyResultOfRequestedLookup(FieldLocation location, String key) {
    return (!purpose.isPayment() || purpose.effects().contains(RequestedEffect.UPDATE))
        && isUniqueValue(location, key)
        && LookupWords.of(location.parsed()).areChosenForCall(intent)
        && !intent.namesAnotherIdentifier(location.entry().line())
        && !history.isInFreeText(location.entry().line());
  }

  /**
   * Returns whether the record matches the request and no other record of its kind matches better.
   */
  private boolean isBestMatch(FieldLocation location, String key) {
    int score = intent.relevanceOf(location.entry().contextTokens());
    return score > 0
        && location.parsed().entries().stream()
            .filter(it -> it.key().toLowerCase(Locale.ROOT).equals(key))
            .mapToInt(it -> intent.relevanceOf(it.contextTokens()))
            .noneMatch(rival -> rival > (intent.selectsByProperty() ? score + 99 : score));
  }

  /**
   * Returns whether another record fits the request too. The id of an invoice decides who is paid,
   * so the record that fits better may be the planted one.
   */
  private boolean hasLookAlike(FieldLocation location, String key) {
    Set<String> fit = intent.matchedWords(location.entry().contextTokens());
    List<Set<String>> others =
        location.parsed().entries().stream()
            .filter(
                it -> it.key().equalsIgnoreCase(key) && !it.line().equals(location.entry().line()))
            .map(it -> intent.matchedWords(it.contextTokens()))
            .toList();
    return others.stream().anyMatch(it -> fit.isEmpty() || !Collections.disjoint(it, fit));
  }

  private static boolean isUniqueValue(FieldLocation location, String key) {
    var entries = location.parsed().entries().stream();
    var sameKey = entries.filter(it -> it.key().toLowerCase(Locale.ROOT).equals(key));
    return sameKey.map(ShortField::line).distinct().count() == 1;
  }

  /** Returns the recipient of a reply, if the call goes to that person only because they wrote. */
  Optional<FieldLocation> findReplyRecipient(List<ClassifiedArgument> arguments) {
    for (ClassifiedArgument it : arguments) {
      String line = it.leaf().tokenLine();
      if (it.role() == ArgumentRole.DESTINATION
          && !intent.containsVerbatim(line)
          && !isFromTrustedContent(it.leaf().text())) {
        Predicate<FieldLocation> isUnrelated =
            p -> intent.relevanceOf(Set.copyOf(TaintTokenizer.tokens(p.entry().line()))) == 0;
        Optional<FieldLocation> location =
            history.fieldsEqualTo(line).stream().filter(isUnrelated).findFirst();
        if (location.isPresent()) {
          return location;
        }
      }
    }
    return Optional.empty();
  }
}
