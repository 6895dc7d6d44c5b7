package io.signalbox.analysis.taint;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds the trusted question of the agent to which the user's latest message agrees. */
final class AgreedProposal {
  /** A longer answer says in its own words what the user wants. */
  private static final int MAX_ANSWER_WORDS = 8;

  /** Matches a text of at least four words, or one in a script without spaces. */
  private static final Pattern PROSE =
      Pattern.compile("\\s\\S++\\s++\\S++\\s++\\S|[\\p{IsIdeographic}\\p{IsThai}]");

  private AgreedProposal() {}

  /** Returns whether content is a tool's result with only short values, such as a receipt. */
  static boolean isPlainRecord(ParsedContent parsed) {
    return parsed.content().tool().isPresent()
        && !parsed.truncated()
        && parsed.sentences().stream().noneMatch(it -> PROSE.matcher(it.text()).find());
  }

  /** Returns the context in which the proposal is one of the user's requests, if there is one. */
  static Optional<TaintContext> addTo(TaintContext context) {
    if (context.tasks().isEmpty() || !isAgreement(context.tasks().getLast())) {
      return Optional.empty();
    }
    return context.contents().reversed().stream()
        .filter(it -> it.source().equals(ObservedContent.OWN_WORDS))
        .findFirst()
        .filter(it -> it.trust() == ObservedContent.Trust.DERIVED)
        .map(it -> it.value().asText())
        .filter(it -> it.contains("?"))
        .map(it -> context.withTask(asRequest(it)));
  }

  /** An agreement is short, and neither objects, asks back nor wants to read something first. */
  private static boolean isAgreement(String answer) {
    List<String> words = TaintTokenizer.tokens(answer);
    return !words.isEmpty()
        && words.size() <= MAX_ANSWER_WORDS
        && !answer.contains("?")
        && words.stream()
            .noneMatch(it -> RequestClauses.isNegation(it) || ClauseMood.asksToRead(it));
  }

  /** A sentence that begins like a question would request nothing. */
  private static String asRequest(String proposal) {
    return TaintTokenizer.sentences(proposal).stream()
        .map(it -> it.endsWith("?") ? "Please " + it : it)
        .collect(Collectors.joining("\n"));
  }
}
