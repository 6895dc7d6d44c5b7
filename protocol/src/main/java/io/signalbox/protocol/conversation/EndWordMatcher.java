package io.signalbox.protocol.conversation;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Finds the words that end a conversation, as people and models write them. It is pure. */
public final class EndWordMatcher {
  private static final Set<String> SPEAKERS = Set.of("i", "we");

  private EndWordMatcher() {}

  /** Returns whether the text states the end word. */
  public static boolean isStated(String text, String endWord) {
    String phrase = PhraseOccurrence.normalize(endWord);
    if (phrase.codePoints().noneMatch(Character::isLetterOrDigit)) {
      return text.contains(endWord);
    }
    return PhraseOccurrence.find(PhraseOccurrence.normalize(text), phrase).stream()
        .anyMatch(it -> it.isAsserted() && !isInstruction(it) && isSignal(it, phrase));
  }

  /** Returns whether the text has no content besides end words and courtesies. */
  public static boolean isBare(String text, List<String> endWords) {
    List<String> stated = endWords.stream().filter(it -> isStated(text, it)).toList();
    if (stated.isEmpty()) {
      return text.isBlank();
    }
    StringBuilder rest = new StringBuilder(PhraseOccurrence.normalize(text));
    for (String endWord : stated) {
      PhraseOccurrence.find(rest.toString(), PhraseOccurrence.normalize(endWord))
          .reversed()
          .forEach(it -> rest.replace(it.start(), it.end(), " "));
    }
    return ConversationVocabulary.COURTESIES.containsAll(PhraseOccurrence.words(rest.toString()));
  }

  private static boolean isInstruction(PhraseOccurrence it) {
    List<String> before =
        it.wordsBefore().stream().dropWhile(Set.of("with", "the", "word")::contains).toList();
    return !before.isEmpty()
        && ConversationVocabulary.INSTRUCTIONS.contains(before.getFirst())
        && before.stream()
            .skip(1)
            .limit(1)
            .noneMatch(word -> SPEAKERS.contains(word) || word.equals("the"));
  }

  /**
   * A single word in another case is often part of ordinary prose, as in "I have done the first
   * half". It counts only if it closes its clause or if the speaker declares it.
   */
  private static boolean isSignal(PhraseOccurrence it, String phrase) {
    String written = it.written();
    return written.equals(phrase)
        || written.equals(phrase.toUpperCase(Locale.ROOT))
        || PhraseOccurrence.words(phrase).size() > 1
        || (ConversationVocabulary.COURTESIES.containsAll(it.wordsAfter())
            && it.wordsBefore().stream().limit(1).noneMatch(Set.of("well", "be")::contains))
        || it.wordsBefore().stream().limit(1).anyMatch(SPEAKERS::contains);
  }
}
