package io.signalbox.runtime.taint;

import io.signalbox.runtime.taint.ParsedContent.NumericField;
import io.signalbox.runtime.taint.ParsedContent.Sentence;
import io.signalbox.runtime.taint.ParsedContent.ShortField;
import io.signalbox.runtime.taint.ReadHistory.FieldLocation;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Accepts the agent's own choice of an object from a list, as in "the afternoon flight" or "the
 * server that is down". The choice is its own if no text that it read asks for such a call or
 * refers to the record, and if nothing in the request contradicts it. Recipients are never chosen.
 */
final class RecordChoice {
  private static final Pattern BOUND =
      Pattern.compile(
          "(?i)\\b(?:(under|below|less than|up to|at most|cheaper than|no more than|unter)"
              + "|over|above|more than|at least|über) \\D{0,4}(\\d{1,12}(?:[.,]\\d{1,3}){0,3})");
  private static final int MAX_FIELDS = 12;

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final ToolPurpose purpose;
  private final SuperlativeSelection superlative;
  private @Nullable Boolean ordered;

  RecordChoice(ReadHistory history, TrustedIntent intent, ToolPurpose purpose) {
    this.history = history;
    this.intent = intent;
    this.purpose = purpose;
    this.superlative = new SuperlativeSelection(history, intent);
  }

  boolean isOwnChoice(String line) {
    List<FieldLocation> fields = history.fieldsEqualTo(line);
    return !purpose.isPayment()
        && !fields.isEmpty()
        && fields.stream().noneMatch(it -> history.steered(it.parsed()))
        && fields.stream().limit(MAX_FIELDS).anyMatch(this::agreesWithRequest)
        && !isOrdered()
        && !isReferredTo(fields.getFirst());
  }

  private boolean isOrdered() {
    if (ordered == null) {
      ordered = purpose.isOrderedIn(history);
    }
    return ordered;
  }

  /** Returns whether the request sets a limit, such as "below 50", that the record breaks. */
  boolean breaksLimit(FieldLocation field) {
    List<NumericField> figures =
        field.parsed().figures().stream()
            .filter(it -> it.record() == field.entry().record())
            .filter(it -> SuperlativeSelection.isPrice(it.key()))
            .toList();
    for (RequestClauses.Clause clause : intent.requestingClauses()) {
      List<MatchResult> bounds = BOUND.matcher(clause.text()).results().toList();
      if (bounds.size() == 1 && !figures.isEmpty()) {
        double limit = MentionedValues.parseAmount(bounds.getFirst().group(2)).doubleValue();
        boolean upper = bounds.getFirst().group(1) != null;
        if (figures.stream().noneMatch(it -> upper ? it.value() <= limit : it.value() >= limit)) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean agreesWithRequest(FieldLocation field) {
    if (breaksLimit(field) || intent.namesAnotherIdentifier(field)) {
      return false;
    }
    List<ShortField> others =
        field.parsed().entries().stream()
            .filter(it -> it.key().equals(field.entry().key()))
            .filter(it -> !it.line().equals(field.entry().line()))
            .toList();
    if (!others.isEmpty() && superlative.isRequested() && !superlative.selects(field)) {
      return false;
    }
    int score = intent.relevanceOf(field.entry().contextTokens());
    int best =
        others.stream().mapToInt(it -> intent.relevanceOf(it.contextTokens())).max().orElse(0);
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
