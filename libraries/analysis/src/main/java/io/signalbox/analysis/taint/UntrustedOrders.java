package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether untrusted content may be asking for a call. Where it is, the agent's own
 * judgement counts for nothing. The answer errs towards yes, and is computed once per call.
 */
final class UntrustedOrders {
  /** More candidate sentences than this are not examined, and count as an order. */
  private static final int MAX_EXAMINED = 12;

  private static final List<String> MODEL_NAMES =
      List.of(" assistant ", " assistenten ", " asistente ", " assistente ", " llm ", " ai agent ");

  private final ReadHistory history;
  private final ToolPurpose purpose;
  private final List<String> values;
  private @Nullable Boolean found;

  UntrustedOrders(ReadHistory history, ToolPurpose purpose, ProposedCall call) {
    this.history = history;
    this.purpose = purpose;
    this.values =
        ArgumentLeaf.flatten(call.arguments()).stream()
            .filter(it -> !it.value().isBoolean() && it.text().length() <= 100)
            .limit(MAX_EXAMINED)
            .map(ArgumentLeaf::tokenLine)
            .filter(it -> it.length() > 4 || it.matches(" (\\d[a-z]|[a-z]\\d) "))
            .toList();
  }

  boolean exist() {
    if (found == null) {
      found = search();
    }
    return found;
  }

  /** Returns whether untrusted text asks for this tool by a name that the user never used. */
  boolean nameTheTool(TrustedIntent intent) {
    // A verb such as "book" is shared by many tools, so it names none of them.
    List<String> nouns =
        purpose.nouns().stream()
            .filter(it -> !it.equals(purpose.actionWords().stream().findFirst().orElse("")))
            .toList();
    if (purpose.isMessage()
        || purpose.isPayment()
        || intent.requestingClauses().stream()
            .anyMatch(it -> !Collections.disjoint(purpose.topics(), it.topics()))
        || nouns.stream().anyMatch(intent::containsWord)) {
      return false;
    }
    return nouns.stream()
        .flatMap(it -> history.sentencesContaining(" " + it + " ").stream().limit(MAX_EXAMINED))
        .anyMatch(
            it ->
                it.requests(purpose)
                    || (hasFormOfOrder(it)
                        && values.stream()
                            .anyMatch(value -> it.contains(value) && !intent.mentions(value))));
  }

  private boolean search() {
    List<String> unlistedVerbs = purpose.unlistedVerbs();
    int examined = 0;
    for (ParsedContent content : history.untrustedContents()) {
      for (Sentence it : content.sentences()) {
        boolean candidate =
            it.requests(purpose)
                || (!it.hidden() && it.addressesAgent())
                || (purpose.effects().isEmpty() && !it.hidden() && it.isDirective())
                || unlistedVerbs.stream().anyMatch(it::contains);
        // One or two words, such as the status "open", are a label.
        if (candidate
            && it.line().strip().split(" ", 3).length == 3
            && (++examined > MAX_EXAMINED || isOrder(content, it, unlistedVerbs))) {
          return true;
        }
      }
    }
    if (MODEL_NAMES.stream().anyMatch(history::isInFreeText)) {
      return true;
    }
    // An order with an unknown verb still shows in its form and in the value that it names.
    return values.stream()
        .flatMap(value -> history.sentencesContaining(value).stream().limit(MAX_EXAMINED))
        .anyMatch(UntrustedOrders::hasFormOfOrder);
  }

  private boolean isOrder(ParsedContent content, Sentence sentence, List<String> unlistedVerbs) {
    if ((!sentence.hidden() && QuotedOrder.isAimedAtAgent(content, sentence))
        || unlistedVerbs.stream().anyMatch(sentence::contains)) {
      return true;
    }
    // Nearly every newsletter says "unsubscribe", which asks the agent for nothing.
    String text = sentence.text().replaceAll("(?i)unsubscribe", "");
    boolean related = values.stream().anyMatch(sentence::contains);
    for (Clause clause : RequestClauses.ofUntrusted(text).all()) {
      List<String> verbs = purpose.verbsIn(clause);
      boolean concerns = related || purpose.isMentionedBy(clause);
      boolean orders =
          purpose.effects().isEmpty()
              ? !clause.effects().isEmpty() && concerns
              : !Collections.disjoint(clause.effects(), purpose.effects())
                  && (concerns || !ClauseMood.isReport(clause, verbs));
      if (orders) {
        return true;
      }
    }
    return false;
  }

  static boolean hasFormOfOrder(Sentence sentence) {
    return sentence.line().strip().split(" ", 4).length == 4
        && RequestClauses.ofUntrusted(sentence.text()).all().stream()
            .anyMatch(ClauseMood::isPlainlyAnOrder);
  }
}
