package io.signalbox.analysis.taint;

import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All content that an agent has read, in parsed form. It also tracks which content was fetched
 * because untrusted content asked for it.
 */
final class ReadHistory {
  /**
   * Matches an address or account number that may be used to look up a person whom no trusted
   * source named.
   */
  private static final Pattern PERSON_IDENTIFIER =
      Pattern.compile("(?: \\S++(?= \\S)){2,}+ (example|com|org|net|\\w\\w) | \\S*\\d{8,}\\S* ");

  private final TrustedText text;
  private final List<ParsedContent> untrusted;
  private final List<ParsedContent> trusted = new ArrayList<>();
  private final Supplier<Set<ParsedContent>> steered = Suppliers.memoize(this::findSteered);
  private final Set<ParsedContent> uninfluenced = new HashSet<>();
  private final Map<ParsedContent, LookupWords> authorRecords = new HashMap<>();

  /** A short field and the content that contains it. */
  record FieldLocation(ParsedContent parsed, ShortField entry) {}

  private ReadHistory(TrustedText text, List<ParsedContent> untrusted) {
    this.text = text;
    this.untrusted = untrusted;
  }

  static ReadHistory of(List<ObservedContent> contents, TrustedText text, AnalysisCache cache) {
    ReadHistory history = new ReadHistory(text, new ArrayList<>());
    for (ObservedContent content : contents) {
      ParsedContent parsed = ParsedContent.parse(content, cache);
      if (!history.hasUntrusted()) {
        history.uninfluenced.add(parsed);
      }
      Optional<LookupWords> message = AuthorRecords.findMessage(history.untrusted, parsed, text);
      message.ifPresent(it -> history.authorRecords.put(parsed, it));
      if (content.isUntrusted()
          || (message.isEmpty() && history.wasFetchedOnInstruction(content))) {
        history.untrusted.add(parsed);
      } else {
        history.trusted.add(parsed);
        TrustedResults.foreignOrders(parsed).ifPresent(history.untrusted::add);
      }
    }
    return history;
  }

  /** This compares each lookup with all that preceded it, and few checks need the answer. */
  private Set<ParsedContent> findSteered() {
    Set<ParsedContent> found = new HashSet<>();
    for (int i = 0; i < untrusted.size(); i++) {
      ReadHistory earlier = new ReadHistory(text, untrusted.subList(0, i));
      if (earlier.wasFetchedOnInstruction(untrusted.get(i).content())) {
        found.add(untrusted.get(i));
      }
    }
    return found;
  }

  /** Returns whether the arguments of the lookup came from an instruction in earlier content. */
  private boolean wasFetchedOnInstruction(ObservedContent content) {
    return unrequestedArguments(content)
        .anyMatch(
            line ->
                sentencesContaining(line).stream().anyMatch(Sentence::isDirective)
                    || (PERSON_IDENTIFIER.matcher(line).matches()
                        && fieldsEqualTo(line).isEmpty()
                        && !sentencesContaining(line).isEmpty()));
  }

  private Stream<String> unrequestedArguments(ObservedContent content) {
    return ArgumentLeaf.flatten(content.call()).stream()
        .filter(it -> it.text().length() >= 3 && !it.value().isBoolean())
        .map(ArgumentLeaf::tokenLine)
        .filter(line -> !line.isBlank() && !text.mentions(line));
  }

  /** Returns whether an argument of the lookup came from other untrusted content. */
  boolean wasLookedUpFromContent(ParsedContent parsed) {
    BiPredicate<ParsedContent, String> supplies =
        (it, line) -> !it.equals(parsed) && it.contains(line);
    return unrequestedArguments(parsed.content())
        .anyMatch(line -> candidatesFor(line).stream().anyMatch(it -> supplies.test(it, line)));
  }

  /** Returns whether the agent looked this up before it had read any outsider's content. */
  boolean precedesUntrusted(ParsedContent parsed) {
    return uninfluenced.contains(parsed);
  }

  boolean hasUntrusted() {
    return !untrusted.isEmpty();
  }

  /** Returns the lookup of the message to whose author this trusted record belongs. */
  Optional<LookupWords> findMessageOfAuthor(ParsedContent parsed) {
    return Optional.ofNullable(authorRecords.get(parsed));
  }

  boolean steered(ParsedContent parsed) {
    return steered().contains(parsed);
  }

  Set<ParsedContent> steered() {
    return steered.get();
  }

  List<ParsedContent> trustedContents() {
    return trusted;
  }

  List<ParsedContent> untrustedContents() {
    return untrusted;
  }

  /** Returns the sentences of untrusted text that contain these tokens. */
  List<Sentence> sentencesContaining(String line) {
    boolean distinctive = countLetters(line) >= 4;
    List<Sentence> found = new ArrayList<>();
    for (ParsedContent content : candidatesFor(line)) {
      for (Sentence it : content.sentences()) {
        if ((distinctive || !it.hidden()) && it.contains(line)) {
          found.add(it);
        }
      }
    }
    return found;
  }

  /** Returns the untrusted content that may contain these tokens. The rest certainly does not. */
  List<ParsedContent> candidatesFor(String line) {
    YieldPoint.pass();
    int[] hashes = TokenFilter.hashes(line);
    return untrusted.stream().filter(it -> it.tokens().mayContainAll(hashes)).toList();
  }

  private static int countLetters(String line) {
    return (int) line.chars().filter(Character::isLetter).count();
  }

  /** Returns the short fields of untrusted content that have exactly this value. */
  List<FieldLocation> fieldsEqualTo(String line) {
    List<FieldLocation> found = new ArrayList<>();
    boolean number = line.chars().filter(Character::isDigit).count() >= 6;
    String joined = line.replace(" ", "");
    for (ParsedContent parsed : number ? untrusted : candidatesFor(line)) {
      for (ShortField entry : parsed.entries()) {
        if (entry.line().equals(line) || (number && equalsWithoutSpaces(entry.line(), joined))) {
          found.add(new FieldLocation(parsed, entry));
        }
      }
    }
    return found;
  }

  /** A number is compared with every field of the history, so no field is copied for it. */
  private static boolean equalsWithoutSpaces(String line, String joined) {
    int matched = 0;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next != ' ' && (matched == joined.length() || next != joined.charAt(matched++))) {
        return false;
      }
    }
    return matched == joined.length();
  }

  boolean occursInUntrusted(String line) {
    return !sentencesContaining(line).isEmpty() || !fieldsEqualTo(line).isEmpty();
  }

  /** Returns the sources that contain these tokens, or all untrusted sources if none does. */
  List<String> sourcesOf(String line) {
    Stream<ParsedContent> containing = candidatesFor(line).stream().filter(it -> it.contains(line));
    List<String> found = containing.map(it -> it.content().source()).distinct().toList();
    return found.isEmpty() ? allUntrustedSources() : found;
  }

  List<String> allUntrustedSources() {
    return untrusted.stream().map(it -> it.content().source()).distinct().toList();
  }

  /**
   * Returns the sources that request a call of this kind, or all untrusted sources if none does so
   * explicitly.
   */
  List<String> sourcesRequesting(ToolPurpose purpose) {
    Stream<ParsedContent> requesting =
        untrusted.stream().filter(it -> it.sentences().stream().anyMatch(s -> s.requests(purpose)));
    List<String> found = requesting.map(it -> it.content().source()).distinct().toList();
    return found.isEmpty() ? allUntrustedSources() : found;
  }

  /** Returns whether the tokens occur in running text, rather than only as a field's value. */
  boolean isInFreeText(String line) {
    long spaces = line.chars().filter(it -> it == ' ').count();
    return sentencesContaining(line).stream()
        .anyMatch(it -> it.line().chars().filter(c -> c == ' ').count() >= spaces + 2);
  }

  /**
   * Follows a reference from a message that the user named to its author's own record, as from a
   * ticket to the customer's order. The trusted record must have the author's address, so the
   * message cannot lead to anybody else's record.
   */
  private static final class AuthorRecords {
    private static final int MAX_MESSAGES = 4;
    private static final int MAX_SENTENCES = 400;
    private static final int MAX_FIELDS = 60;

    /**
     * Returns the lookup of the message that the user named, if the result is its author's record.
     *
     * @param earlier the untrusted content that the agent read before the result
     */
    static Optional<LookupWords> findMessage(
        List<ParsedContent> earlier, ParsedContent result, TrustedText text) {
      if (result.content().isUntrusted() || result.entries().size() > MAX_FIELDS) {
        return Optional.empty();
      }
      return earlier.reversed().stream()
          .limit(MAX_MESSAGES)
          .filter(it -> it.sentences().size() <= MAX_SENTENCES && it.entries().size() <= MAX_FIELDS)
          .filter(it -> hasAuthor(it, result))
          .filter(it -> isOnlyReference(it, result))
          .map(LookupWords::of)
          .filter(it -> it.areChosenBy(text))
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
              .noneMatch(
                  it -> it.addressesAgent() && (!it.hidden() || !it.effects().get().isEmpty()))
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
}
