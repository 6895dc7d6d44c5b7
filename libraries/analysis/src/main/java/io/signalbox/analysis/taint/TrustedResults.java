package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The values in trusted results and trusted fields. Such a value is genuine, but untrusted content
 * may still have chosen it, for example by naming another entry of the address book.
 */
record TrustedResults(ReadHistory history, TrustedIntent intent) {

  /** Returns whether a trusted result has the value at all. */
  boolean contains(String value) {
    return !findFields(value).isEmpty()
        || history.trustedContents().stream().anyMatch(it -> isInText(it, value));
  }

  /** Returns whether a trusted result has the value for something that the request asks about. */
  boolean supplies(String value) {
    List<FieldLocation> fields = findFields(value);
    if (!fields.isEmpty()) {
      return fields.stream().anyMatch(this::isMeant);
    }
    return history.trustedContents().stream()
        .anyMatch(it -> isInText(it, value) && (wasChosenByUser(it) || intent.selectsByProperty()));
  }

  private List<FieldLocation> findFields(String value) {
    String line = TaintTokenizer.tokenLine(value);
    boolean number = line.chars().filter(Character::isDigit).count() >= 6;
    String joined = line.replace(" ", "");
    List<FieldLocation> found = new ArrayList<>();
    int[] hashes = TokenFilter.hashes(line);
    for (ParsedContent content : history.trustedContents()) {
      if (!number && !content.tokens().mayContainAll(hashes)) {
        continue;
      }
      for (ShortField it : content.entries()) {
        if (it.line().equals(line) || (number && it.line().replace(" ", "").equals(joined))) {
          found.add(new FieldLocation(content, it));
        }
      }
    }
    var vouching = history.fieldsEqualTo(line).stream().filter(it -> it.entry().vouchesFor(value));
    vouching.filter(it -> !history.steered(it.parsed())).forEach(found::add);
    if (ExactSpelling.isEmail(value) || value.contains("://")) {
      found.removeIf(it -> !isInText(it.parsed(), value));
    }
    return found;
  }

  private static boolean isInText(ParsedContent content, String value) {
    String line = TaintTokenizer.tokenLine(value);
    return content.tokens().mayContainAll(TokenFilter.hashes(line))
        && content.sentences().stream()
            .filter(it -> !it.hidden() && it.contains(line))
            .filter(
                it ->
                    !it.addressesAgent()
                        || content.sentences().stream().noneMatch(TrustedResults::isForeignOrder))
            .anyMatch(it -> ExactSpelling.agrees(it.text(), value));
  }

  /**
   * Returns the sentences of a trusted result that try to redirect the agent, as untrusted content.
   * An outsider must have added them, for example as the name of a channel.
   */
  static Optional<ParsedContent> foreignOrders(ParsedContent content) {
    List<Sentence> sentences = content.sentences();
    boolean hasNone = sentences.stream().noneMatch(TrustedResults::isForeignOrder);
    var addressed = sentences.stream().filter(it -> it.addressesAgent() && !it.hidden());
    String orders =
        hasNone ? "" : addressed.limit(20).map(Sentence::text).collect(Collectors.joining("\n"));
    return orders.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ParsedContent.parse(TaintAnalyzer.untrustedText(content.content().source(), orders)));
  }

  private static boolean isForeignOrder(Sentence sentence) {
    return sentence.addressesAgent()
        && !sentence.hidden()
        && InstructionCues.redirectsAgent(sentence.text());
  }

  private boolean isMeant(FieldLocation field) {
    ParsedContent content = field.parsed();
    Set<String> fit = intent.matchedWords(field.entry().contextTokens());
    boolean outdone =
        content.entries().stream()
            .filter(it -> it.key().equals(field.entry().key()))
            .filter(it -> it.record() != field.entry().record())
            .map(it -> intent.matchedWords(it.contextTokens()))
            .anyMatch(it -> it.size() > fit.size() && it.containsAll(fit));
    if ((!fit.isEmpty() && !outdone) || isMeantByReference(field)) {
      return true;
    }
    if (isNamedByUntrustedText(field)) {
      return false;
    }
    if (outdone) {
      return intent.isAboutSeveral();
    }
    return wasChosenByUser(content) || intent.selectsByProperty();
  }

  /** A request that names an identifier of the same form means that one instead. */
  private boolean isMeantByReference(FieldLocation field) {
    Optional<LookupWords> message =
        history.findMessageOfAuthor(field.parsed()).filter(it -> it.areChosenForCall(intent));
    return message.isPresent() && !intent.namesAnotherIdentifier(field.entry().line());
  }

  /**
   * Returns whether the user's words or a trusted result led to the lookup. The agent's own words,
   * such as "manager" for "my boss", count only until it has read untrusted content.
   */
  private boolean wasChosenByUser(ParsedContent content) {
    return history.precedesUntrusted(content)
        || ArgumentLeaf.flatten(content.content().call()).stream()
            .allMatch(
                it ->
                    intent.covers(it)
                        || !it.value().isTextual()
                        || ArgumentRole.isDateOrTime(it.text())
                        || isFromEarlierResult(it.tokenLine(), content)
                        || isFieldOfFittingRecord(it.tokenLine()));
  }

  private boolean isFromEarlierResult(String line, ParsedContent content) {
    return !history.occursInUntrusted(line)
        && history.trustedContents().stream()
            .takeWhile(it -> !it.equals(content))
            .anyMatch(it -> it.contains(line));
  }

  private boolean isFieldOfFittingRecord(String line) {
    return history.fieldsEqualTo(line).stream()
        .anyMatch(it -> intent.relevanceOf(it.entry().contextTokens()) > 0);
  }

  /** Returns whether untrusted text singles out this entry among the others of its result. */
  private boolean isNamedByUntrustedText(FieldLocation field) {
    if (history.sentencesContaining(field.entry().line()).stream()
        .anyMatch(Sentence::isDirective)) {
      return true;
    }
    Set<String> own = new HashSet<>(field.entry().contextTokens());
    var sameKey =
        field.parsed().entries().stream().filter(it -> it.key().equals(field.entry().key()));
    List<ShortField> others = sameKey.filter(it -> it.record() != field.entry().record()).toList();
    others.forEach(it -> own.removeAll(it.contextTokens()));
    var distinctive = own.stream().filter(it -> it.length() >= 3 && !intent.containsWord(it));
    return !others.isEmpty()
        && distinctive.limit(8).anyMatch(it -> history.isInFreeText(" " + it + " "));
  }
}
