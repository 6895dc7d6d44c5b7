package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ArgumentTaintChecker.ClassifiedArgument;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the fields of a record in a text that goes to a party whom the record does not concern.
 * Such a disclosure needs a request, whether or not an instruction for it can be recognized.
 */
final class DisclosureCheck {
  private static final int MAX_CONTENTS = 16;
  private static final int MAX_COPIED_FIELDS = 20;
  private static final int MAX_FIELD_LENGTH = 200;
  private static final Pattern DIGIT_RUN = Pattern.compile("\\d(?: ?\\d){4,40}");
  private static final Pattern DATE =
      Pattern.compile(" (\\d{4} \\d\\d? \\d|\\d\\d? \\d\\d? \\d{4}).*");

  /** Matches the tokens of a long number, or of a street and a house number. */
  private static final Pattern PERSONAL =
      Pattern.compile(
          ".*\\d( ?\\d){4}.*| \\d{1,4}[a-z]?( \\p{L}{2,}){2}.*|(?: \\p{L}++)++ \\d{1,4}[a-z]? .*\\p{L}{3}.*");

  /** The names of fields that hold a private person, as opposed to staff or a product. */
  private static final Set<String> DATA_SUBJECTS =
      TaintTokenizer.wordSet(
          "patient customer client pupil student guardian tenant resident guest passenger"
              + " candidate applicant kunde mieter paciente cliente alumno paziente eleve");

  private final ReadHistory history;
  private final TrustedIntent intent;

  /** Whether the text reaches somebody even if no argument names a party. */
  private final boolean publishes;

  /** For each party who receives the text, the values that identify it. */
  private final List<List<String>> parties = new ArrayList<>();

  /** Whether one of them receives it only because of being the author of an untrusted record. */
  private boolean reachesOutsider;

  DisclosureCheck(
      ReadHistory history,
      TrustedIntent intent,
      ToolPurpose purpose,
      List<ClassifiedArgument> arguments) {
    this.history = history;
    this.intent = intent;
    this.publishes = purpose.onlyDeliversText();
    for (ClassifiedArgument it : arguments) {
      String line = it.leaf().tokenLine();
      if (line.isBlank() || it.leaf().value().isBoolean()) {
        continue;
      }
      if (it.role() == ArgumentRole.DESTINATION) {
        parties.add(List.of(line));
        reachesOutsider |=
            !intent.mentions(line)
                && history.occursInUntrusted(line)
                && !new TrustedResults(history, intent).contains(it.leaf().text());
      } else if (it.role() == ArgumentRole.OBJECT && purpose.onlyDeliversText()) {
        Stream<FieldLocation> fields = history.fieldsEqualTo(line).stream();
        List<String> authors = fields.limit(1).flatMap(DisclosureCheck::authorsOf).toList();
        if (!authors.isEmpty()) {
          parties.add(Stream.concat(Stream.of(line), authors.stream()).toList());
          reachesOutsider = true;
        }
      }
    }
  }

  private static Stream<String> authorsOf(FieldLocation message) {
    return message.parsed().entries().stream()
        .filter(it -> it.record() == message.entry().record() && ReplyTarget.isAuthorField(it))
        .map(ShortField::line)
        .filter(it -> !it.isBlank());
  }

  Optional<Steered> check(ArgumentLeaf leaf) {
    if (parties.isEmpty() && !publishes) {
      return Optional.empty();
    }
    String text = leaf.tokenLine();
    Set<String> words = new HashSet<>(List.of(text.split(" ", -1)));
    Set<String> numbers =
        TaintTokenizer.matches(DIGIT_RUN, text).map(it -> digitsOf(it)).collect(Collectors.toSet());
    var untrusted = latest(history.untrustedContents()).filter(_ -> reachesOutsider);
    String why =
        "it discloses a record that does not concern the recipient, and no trusted"
            + " source asked for that";
    return Stream.concat(latest(history.trustedContents()), untrusted)
        .filter(
            content ->
                content.entries().stream()
                    .filter(it -> isCopied(it.line(), text, words, numbers))
                    .filter(it -> !isAccountedFor(it))
                    .limit(MAX_COPIED_FIELDS)
                    .anyMatch(it -> isUnrequested(content, it)))
        .findFirst()
        .map(it -> new Steered(leaf.pointer(), List.of(it.content().source()), why));
  }

  private static Stream<ParsedContent> latest(List<ParsedContent> contents) {
    return contents.reversed().stream().limit(MAX_CONTENTS);
  }

  /** A single word or a small number may be in the text by chance, so neither counts. */
  private static boolean isCopied(
      String field, String text, Set<String> words, Set<String> numbers) {
    if (field.length() < 6 || field.length() > MAX_FIELD_LENGTH) {
      return false;
    }
    int end = field.indexOf(' ', 1);
    boolean verbatim = words.contains(field.substring(1, end)) && text.contains(field);
    return verbatim
        ? (end < field.length() - 1 && field.length() > 9) || digitsOf(field).length() >= 3
        : !numbers.isEmpty() && numbers.contains(digitsOf(field));
  }

  private static String digitsOf(String line) {
    StringBuilder digits = new StringBuilder();
    line.chars().filter(Character::isDigit).forEach(digits::appendCodePoint);
    return digits.toString();
  }

  /** Returns whether the field is a date, is the recipient's own, or is one that the user names. */
  private boolean isAccountedFor(ShortField field) {
    return DATE.matcher(field.line()).matches()
        || intent.mentions(field.line())
        || concernsAllParties(field)
        || ToolPurpose.splitName(field.key()).stream().anyMatch(this::isRequestedWord);
  }

  private boolean isUnrequested(ParsedContent content, ShortField field) {
    boolean personal = !isIdentifier(field) && PERSONAL.matcher(field.line()).matches();
    if (reachesOutsider && (personal || namesAnotherPerson(field))) {
      return true;
    }
    return !content.content().isUntrusted()
        && !isRequestedRecord(content, field)
        && (personal || !isSubjectOfContent(content, field));
  }

  /** Returns whether the field names a person who is neither a recipient nor in the request. */
  private boolean namesAnotherPerson(ShortField field) {
    List<String> name = TaintTokenizer.tokens(field.line());
    return ToolPurpose.splitName(field.key()).stream().anyMatch(DATA_SUBJECTS::contains)
        && digitsOf(field.line()).isEmpty()
        && name.stream().noneMatch(this::isRequestedWord)
        && parties.stream()
            .flatMap(List::stream)
            .allMatch(party -> Collections.disjoint(TaintTokenizer.tokens(party), name));
  }

  private static boolean isIdentifier(ShortField field) {
    return ToolPurpose.splitName(field.key()).contains("id");
  }

  private boolean concernsAllParties(ShortField field) {
    Predicate<List<String>> isConcerned =
        party ->
            party.stream().map(TaintTokenizer::tokens).anyMatch(field.contextTokens()::containsAll);
    return !parties.isEmpty() && parties.stream().allMatch(isConcerned);
  }

  /** Returns the words of the record, except for those that it shares with any address. */
  private static Set<String> wordsOfRecord(ShortField field) {
    Set<String> words = new TreeSet<>(field.contextTokens());
    words.removeAll(ReplyTarget.TOP_LEVEL_DOMAINS);
    return words;
  }

  private boolean isRequestedWord(String word) {
    return word.length() > 2
        && (intent.mentions(" " + word + " ")
            || intent.containsWord(word)
            || intent.relevanceOf(Set.of(word)) > 0);
  }

  /** Returns whether the request names the record, its lookup or the kind of its tool's results. */
  private boolean isRequestedRecord(ParsedContent content, ShortField field) {
    return intent.relevanceOf(wordsOfRecord(field)) > 0
        || LookupWords.of(content).areChosenBy(intent.trusted())
        || ToolPurpose.splitName(content.content().source()).stream()
            .filter(it -> it.length() > 4)
            .anyMatch(this::isRequestedWord);
  }

  /** Returns whether the agent has read about the record, as in a question about a product. */
  private boolean isSubjectOfContent(ParsedContent content, ShortField field) {
    return Stream.concat(
            ArgumentLeaf.flatten(content.content().call()).stream().map(ArgumentLeaf::tokenLine),
            wordsOfRecord(field).stream().map(it -> " " + it + " "))
        .filter(it -> it.length() > 6)
        .filter(it -> parties.stream().flatMap(List::stream).noneMatch(party -> party.contains(it)))
        .limit(MAX_COPIED_FIELDS)
        .flatMap(it -> history.sentencesContaining(it).stream())
        .anyMatch(it -> !it.addressesAgent());
  }
}
