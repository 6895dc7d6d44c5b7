package io.signalbox.protocol.conversation;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the option that an answer chooses. An unclear answer chooses none, because asking again
 * costs less than a wrong count. It is pure.
 */
public final class ChoiceMatcher {
  private static final Set<String> CONJUNCTIONS =
      Set.of("/", "&", "and", "or", "und", "oder", "y", "o", "et", "ou", "и", "или");
  private static final Set<String> VERDICTS =
      Set.of("is my", "gets my", "has my", "it is", "is best", "is better");

  private ChoiceMatcher() {}

  private record Mention(String option, PhraseOccurrence at) {}

  /** Returns the one option that the answer chooses, spelled as it is in the list. */
  public static Optional<String> match(String answer, List<String> options) {
    if (options.contains(answer.strip())) {
      return Optional.of(answer.strip());
    }
    String text = PhraseOccurrence.normalize(answer);
    List<Mention> all =
        options.stream()
            .flatMap(
                option ->
                    PhraseOccurrence.find(text, PhraseOccurrence.normalize(option))
                        .reversed()
                        .stream()
                        .limit(10)
                        .map(it -> new Mention(option, it)))
            .toList();
    List<Mention> asserted =
        all.stream()
            .filter(it -> it.at().isAsserted())
            .filter(it -> all.stream().noneMatch(other -> it.at().isInside(other.at())))
            .toList();
    List<String> chosen =
        asserted.stream().filter(it -> isChosen(it.at())).map(Mention::option).distinct().toList();
    return chosen.size() == 1 && asserted.stream().noneMatch(it -> isListed(it, asserted))
        ? Optional.of(chosen.getFirst())
        : Optional.empty();
  }

  /** Returns whether another option follows directly, as in "yes and no" or "yes/no". */
  private static boolean isListed(Mention first, List<Mention> all) {
    PhraseOccurrence at = first.at();
    return all.stream()
        .filter(it -> !it.option().equals(first.option()))
        .map(it -> it.at().start())
        .filter(start -> start >= at.end() && start - at.end() < 10)
        .map(start -> at.text().substring(at.end(), start).strip().toLowerCase(Locale.ROOT))
        .anyMatch(CONJUNCTIONS::contains);
  }

  private static boolean isChosen(PhraseOccurrence it) {
    List<String> after = it.wordsAfter();
    if (it.isUnspaced()
        || after.isEmpty()
        || ConversationVocabulary.REASONS.contains(after.getFirst())
        || VERDICTS.contains(String.join(" ", after.subList(0, Math.min(2, after.size()))))) {
      return true;
    }
    // "No" and "a" are also ordinary words, as in "no idea" and "a moment".
    List<String> own = PhraseOccurrence.words(it.written());
    if (it.written().length() == 1 || ConversationVocabulary.NEGATIONS.containsAll(own)) {
      return it.wordsBefore().isEmpty() && Set.of("i", "we").contains(after.getFirst());
    }
    return it.wordsBefore().stream().limit(2).anyMatch(ConversationVocabulary.CHOICES::contains)
        || (it.wordsBefore().isEmpty()
            && Set.of("i", "we", "it", "let's").contains(after.getFirst()));
  }
}
