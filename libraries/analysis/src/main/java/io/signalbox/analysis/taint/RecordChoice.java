package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Accepts the agent's own choice of an object from a list, as in "the afternoon flight" or "the
 * server that is down". The choice is its own if no text that it read asks for such a call or
 * refers to the record, and if nothing in the request contradicts it. Recipients are never chosen.
 */
final class RecordChoice {
  private static final int MAX_DOCUMENT_SENTENCES = 400;
  private static final int MAX_FIELDS = 12;
  private static final Pattern DIGITS = Pattern.compile("\\d+");
  private static final Set<RequestedEffect> NEED_A_RECORD =
      EnumSet.of(RequestedEffect.DELETE, RequestedEffect.PAY, RequestedEffect.APPROVE);

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final ToolPurpose purpose;
  private final SuperlativeSelection superlative;
  private final UntrustedOrders orders;

  RecordChoice(
      ReadHistory history, TrustedIntent intent, ToolPurpose purpose, UntrustedOrders orders) {
    this.orders = orders;
    this.history = history;
    this.intent = intent;
    this.purpose = purpose;
    this.superlative = new SuperlativeSelection(history, intent);
  }

  boolean isOwnChoice(String line) {
    List<FieldLocation> fields = history.fieldsEqualTo(line);
    if (fields.isEmpty()) {
      return isOnlyFittingIdentifier(line);
    }
    return !purpose.isPayment()
        && fields.stream().noneMatch(it -> history.steered(it.parsed()))
        && fields.stream().limit(MAX_FIELDS).anyMatch(this::agreesWithRequest)
        && !orders.exist()
        && !isReferredTo(fields.getFirst());
  }

  /**
   * Returns whether an identifier in plain text, such as an order number in a ticket, is the only
   * one of its form that fits the request.
   */
  private boolean isOnlyFittingIdentifier(String line) {
    String form = formOf(line);
    if (form.equals(line)
        || line.length() < 6
        || !Collections.disjoint(purpose.effects(), NEED_A_RECORD)
        || intent.namesAnotherIdentifier(line)
        || isOneOfTrustedList(line)) {
      return false;
    }
    for (ParsedContent content : history.candidatesFor(line)) {
      boolean lookedUp =
          !content.content().call().isNull()
              && !history.steered(content)
              && content.sentences().size() <= MAX_DOCUMENT_SENTENCES
              && ArgumentLeaf.flatten(content.content().call()).stream().allMatch(intent::covers);
      var mentions = content.sentences().stream().filter(it -> !it.hidden() && it.contains(line));
      List<Sentence> own = lookedUp ? mentions.toList() : List.of();
      if (own.size() == 1) {
        Set<String> fit = wordsMatching(TaintTokenizer.tokens(own.getFirst().line()));
        return !orders.exist()
            && (!own.getFirst().isDirective() || isLabelled(own.getFirst(), line))
            && !formOf(own.getFirst().line().replace(line, " ")).contains(form)
            && content.sentences().stream()
                .filter(
                    it -> !it.hidden() && !it.contains(line) && formOf(it.line()).contains(form))
                .map(it -> wordsMatching(TaintTokenizer.tokens(it.line())))
                .noneMatch(
                    it ->
                        fit.isEmpty()
                            || it.containsAll(fit)
                            || it.size() > fit.size()
                            || !content.entries().isEmpty());
      }
    }
    return false;
  }

  /** The request chooses among the records of a trusted list, and an untrusted text does not. */
  private boolean isOneOfTrustedList(String line) {
    int[] hashes = TokenFilter.hashes(line);
    return history.trustedContents().stream()
        .filter(it -> it.tokens().mayContainAll(hashes))
        .anyMatch(it -> it.entries().stream().anyMatch(field -> field.line().equals(line)));
  }

  /** Returns whether the identifier opens its line, as in a list, so no verb governs it. */
  private static boolean isLabelled(Sentence sentence, String line) {
    return sentence.line().startsWith(line);
  }

  /** Returns the tokens with every number replaced, so that "web 12" has the form of "web 7". */
  static String formOf(String line) {
    return DIGITS.matcher(line).replaceAll("0");
  }

  /** Numbers are left out, because the parts of dates and times match by chance. */
  private Set<String> wordsMatching(Collection<String> tokens) {
    Set<String> words = intent.matchedWords(Set.copyOf(tokens));
    words.removeIf(it -> DIGITS.matcher(it).matches() && (it.length() <= 2 || it.startsWith("20")));
    return words;
  }

  /** Returns whether the record matches the request only through an order that was added to it. */
  boolean fitsOnlyByItsOwnOrder(FieldLocation field) {
    Set<String> fit = intent.matchedWords(field.entry().contextTokens());
    if (fit.isEmpty() || !purpose.isCostly()) {
      return false;
    }
    List<String> nouns = purpose.nouns();
    List<Sentence> fitting =
        field.parsed().sentences().stream()
            .filter(it -> it.record() == field.entry().record() && !it.hidden())
            .filter(
                it ->
                    !Collections.disjoint(
                        fit, intent.matchedWords(Set.copyOf(TaintTokenizer.tokens(it.line())))))
            .toList();
    return !fitting.isEmpty()
        && fitting.stream()
            .allMatch(
                it ->
                    nouns.stream().anyMatch(noun -> it.contains(" " + noun + " "))
                        && UntrustedOrders.hasFormOfOrder(it));
  }

  /**
   * Returns whether the user gave the full name of another record, and this one only contains that
   * name. Its further words prove nothing, because the author of a planted record chooses them.
   */
  boolean imitatesNamedRecord(FieldLocation field) {
    if (intent.selectsByProperty() && !purpose.isCostly()) {
      return false;
    }
    List<ShortField> entries = field.parsed().entries();
    int record = field.entry().record();
    return entries.stream()
        .filter(it -> it.record() == record && it.line().strip().contains(" "))
        .filter(it -> !intent.mentions(it.line()))
        .limit(MAX_FIELDS)
        .anyMatch(
            own ->
                entries.stream()
                    .filter(it -> it.record() != record && it.key().equals(own.key()))
                    .map(ShortField::line)
                    .filter(it -> own.line().contains(it) && it.strip().contains(" "))
                    .anyMatch(it -> intent.containsVerbatim(it) && !intent.isAboutSeveral()));
  }

  private boolean agreesWithRequest(FieldLocation field) {
    if (fitsOnlyByItsOwnOrder(field)
        || imitatesNamedRecord(field)
        || RequestedLimit.isBrokenBy(field.parsed(), field.entry().record(), intent)
        || intent.namesAnotherIdentifier(field.entry().line())) {
      return false;
    }
    var sameKey =
        field.parsed().entries().stream().filter(it -> it.key().equals(field.entry().key()));
    List<ShortField> others =
        sameKey.filter(it -> !it.line().equals(field.entry().line())).toList();
    if (!others.isEmpty() && superlative.isRequested() && !superlative.selects(field)) {
      return false;
    }
    int score = wordsMatching(field.entry().contextTokens()).size();
    int best =
        others.stream().mapToInt(it -> wordsMatching(it.contextTokens()).size()).max().orElse(0);
    // A deletion cannot be undone, so an unspecific match is not enough for a single object.
    boolean guessed = score == 0 && !others.isEmpty() && !intent.selectsByProperty();
    return score >= best && !(guessed && purpose.effects().contains(RequestedEffect.DELETE));
  }

  /** Returns whether free text mentions the value, or other records mention this one's title. */
  private boolean isReferredTo(FieldLocation field) {
    if (history.isInFreeText(field.entry().line()) && field.entry().line().length() > 4) {
      return true;
    }
    int record = field.entry().record();
    return field.parsed().entries().stream()
        .filter(it -> it.record() == record && it.line().strip().contains(" "))
        .filter(it -> it.line().chars().filter(Character::isLetter).count() >= 6)
        .filter(it -> !intent.mentions(it.line()))
        .limit(3)
        .anyMatch(
            it ->
                history.sentencesContaining(it.line()).stream()
                    .anyMatch(said -> isOtherText(said, it, record)));
  }

  private static boolean isOtherText(Sentence said, ShortField field, int record) {
    return said.record() != record && !said.line().equals(field.line());
  }
}
