package io.signalbox.text.conversation;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the option that an answer chooses. An unclear answer chooses none, because asking again
 * costs less than a wrong count. It is pure.
 */
public final class ChoiceMatcher {
  private static final Set<String> CONJUNCTIONS =
      Set.of("/", "&", "and", "or", "und", "oder", "y", "o", "et", "ou", "и", "или");
  private static final Pattern VERDICT =
      Pattern.compile(
          "((is|gets|has) my|it is|is (best|better)|is (a|the) (best|better) (choice|option))\\b");
  private static final Pattern PREFERENCE = Pattern.compile("(over|instead of|rather than) (.+)");

  /** The option is the subject of a remark, as in "I say buy is too expensive". */
  private static final Pattern JUDGED =
      Pattern.compile("(?i) (is|was|would|will|has)(n't)?\\b(?! (best|better|my))");

  private static final Pattern ACCENT = Pattern.compile("(?<=[A-Za-z])\\p{M}+");
  private static final Pattern SEPARATOR = Pattern.compile("(?<=\\p{L})[-_](?=[\\p{L}\\p{N}])");

  private ChoiceMatcher() {}

  private record Mention(String option, PhraseOccurrence at) {}

  /** Returns the one option that the answer chooses, spelled as it is in the list. */
  public static Optional<String> match(String answer, List<String> options) {
    if (options.contains(answer.strip())) {
      return Optional.of(answer.strip());
    }
    String text = PhraseOccurrence.normalize(answer);
    List<Mention> all = new ArrayList<>();
    for (String option : options) {
      spellings(option, options)
          .flatMap(it -> PhraseOccurrence.find(text, it).reversed().stream().limit(10))
          .forEach(it -> all.add(new Mention(option, it)));
    }
    List<Mention> asserted =
        all.stream()
            .filter(it -> it.at().isAsserted())
            .filter(it -> all.stream().noneMatch(other -> it.at().isInside(other.at())))
            .toList();
    var named = asserted.stream().filter(it -> isChosen(it.at(), options)).map(Mention::option);
    List<String> chosen = named.distinct().toList();
    return chosen.size() == 1
            && asserted.stream().noneMatch(it -> isListed(it, asserted))
            && asserted.stream()
                .map(Mention::at)
                .anyMatch(it -> isChosen(it, options) && isOwn(it, options) && !isQualified(it))
        ? Optional.of(chosen.getFirst())
        : Optional.empty();
  }

  /**
   * Returns whether only known words lead up to the option. No list could hold all the ways to
   * refuse an option or to report another member's vote.
   */
  private static boolean isOwn(PhraseOccurrence it, List<String> options) {
    List<String> clause = untilConclusion(it.wordsBefore());
    if (!clause.isEmpty()) {
      return clause.stream().allMatch(ChoiceMatcher::leadsToChoice);
    }
    // An option on its own may follow a label, as in "Alice: yes", or a rejected option.
    List<String> named = PhraseOccurrence.words(String.join(" ", options));
    List<String> lead = untilConclusion(it.sentenceBefore());
    return lead.stream().allMatch(ChoiceMatcher::leadsToChoice)
        || (named.contains(lead.getFirst())
            && lead.stream().skip(1).anyMatch(word -> word.equals("not") || word.equals("don't")));
  }

  private static List<String> untilConclusion(List<String> words) {
    return words.stream()
        .takeWhile(it -> !ConversationVocabulary.CONCLUSIONS.contains(it))
        .toList();
  }

  private static boolean leadsToChoice(String word) {
    return ConversationVocabulary.OWN_CHOICE.contains(word)
        || ConversationVocabulary.CHOICES.contains(word);
  }

  /** Returns whether the choice has a condition, is only reported, or is taken back. */
  private static boolean isQualified(PhraseOccurrence it) {
    List<String> after =
        it.sentenceAfter().stream()
            .takeWhile(word -> !word.equals("because") && !word.equals("since"))
            .toList();
    boolean isDenial =
        ConversationVocabulary.NEGATIONS.containsAll(PhraseOccurrence.words(it.written()));
    return Stream.concat(untilConclusion(it.sentenceBefore()).stream(), after.stream())
            .anyMatch(
                word ->
                    ConversationVocabulary.PROVISOS.contains(word)
                        || ConversationVocabulary.REPORTS.contains(word))
        || after.stream().anyMatch(ConversationVocabulary.RESERVATIONS::contains)
        || (!it.wordsBefore().isEmpty() && JUDGED.matcher(it.following()).lookingAt())
        || (!isDenial
            && PhraseOccurrence.words(it.following()).stream()
                .anyMatch(ConversationVocabulary.RETRACTIONS::contains));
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

  private static boolean isChosen(PhraseOccurrence it, List<String> options) {
    List<String> after = it.wordsAfter();
    String rest = String.join(" ", after);
    Matcher preference = PREFERENCE.matcher(rest);
    if (it.isUnspaced()
        || after.isEmpty()
        || ConversationVocabulary.REASONS.contains(after.getFirst())
        || VERDICT.matcher(rest).lookingAt()
        || (preference.matches()
            && options.stream().anyMatch(preference.group(2)::equalsIgnoreCase))) {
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

  /**
   * Returns the option also with other separators and without accents, unless another one is so.
   */
  static Stream<String> spellings(String option, List<String> options) {
    String exact = PhraseOccurrence.normalize(option);
    String plain = plain(exact);
    if (options.stream().filter(it -> plain(it).equalsIgnoreCase(plain)).count() > 1) {
      return Stream.of(exact);
    }
    return Stream.of(exact, plain, plain.replace(' ', '-'), plain.replace(' ', '_')).distinct();
  }

  private static String plain(String option) {
    String unaccented =
        ACCENT.matcher(Normalizer.normalize(option, Normalizer.Form.NFKD)).replaceAll("");
    return SEPARATOR
        .matcher(Normalizer.normalize(unaccented, Normalizer.Form.NFKC))
        .replaceAll(" ");
  }
}
