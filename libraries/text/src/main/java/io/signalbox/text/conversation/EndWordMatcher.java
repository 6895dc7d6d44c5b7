package io.signalbox.text.conversation;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the words that end a conversation, as people and models write them. It is pure. */
public final class EndWordMatcher {
  private static final Set<String> SPEAKERS = Set.of("i", "we");

  /** Words that make the end word a part of their sentence, and not a signal appended to it. */
  private static final Set<String> LINKS =
      Set.of("i", "we", "am", "are", "is", "be", "can", "i'm", "we're", "it's", "say");

  private static final Set<String> WITHIN_PROMISE =
      Set.of(
          "be",
          "to",
          "then",
          "say",
          "mark",
          "it",
          "as",
          "able",
          "happy",
          "gladly",
          "happily",
          "probably");

  private static final Set<String> WITHIN_REFUSAL =
      Set.of("be", "say", "give", "mark", "call", "declare", "it", "this", "as", "an", "my");
  private static final Pattern REFUSAL_BEFORE =
      Pattern.compile(
          "\\b((cannot|can't|won't|(can|will|do) not|don't)"
              + "( (honestly|possibly|currently|responsibly|safely|in good (conscience|faith)))+"
              + "|withhold(ing)?( my)?)$");
  private static final Pattern REFUSAL_AFTER =
      Pattern.compile("(?i):? (is )?(denied|refused|withheld|declined)\\b");
  private static final Pattern LIST_MARKER = Pattern.compile("\\s*+([-+•|]|\\[[ xX]]|\\d++[.)])");

  /** The languages of fenced blocks that may hold a reply instead of a program. */
  private static final Set<String> REPLY_FORMATS =
      Set.of(
          "", "json", "yaml", "yml", "xml", "text", "txt", "plain", "plaintext", "markdown", "md");

  private EndWordMatcher() {}

  /** Returns those of the given words that the text states. */
  public static List<String> findStated(String text, List<String> words) {
    return words.stream().filter(it -> isStated(text, it)).toList();
  }

  /** Returns whether the text states the end word. */
  public static boolean isStated(String text, String endWord) {
    String phrase = PhraseOccurrence.normalize(endWord);
    if (phrase.codePoints().noneMatch(Character::isLetterOrDigit)) {
      return text.contains(endWord);
    }
    String prose = PhraseOccurrence.normalize(withoutSourceCode(text));
    boolean listsOpenWork = ConversationVocabulary.OPEN_WORK.matcher(prose).find();
    return PhraseOccurrence.find(prose, phrase).stream()
        .anyMatch(
            it ->
                it.isAsserted()
                    && !isInstruction(it)
                    && !isPromise(it)
                    && !isRefused(it)
                    && !(listsOpenWork && isListEntry(it))
                    && !isConditional(it)
                    && isSignal(it, phrase)
                    && !isProgressReport(it, phrase));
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

  /**
   * A program that prints the end word does not state it. A block must be closed to count as one.
   */
  private static String withoutSourceCode(String text) {
    String[] parts = text.split("```", -1);
    for (int i = 1; i < parts.length - 1; i += 2) {
      String language = parts[i].substring(0, Math.max(0, parts[i].indexOf('\n'))).strip();
      if (language.matches("[a-z][a-z0-9+#]{0,15}") && !REPLY_FORMATS.contains(language)) {
        parts[i] = "\n";
      }
    }
    return String.join("```", parts);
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

  private static boolean isPromise(PhraseOccurrence it) {
    List<String> before = it.wordsBefore();
    return before.stream()
        .dropWhile(WITHIN_PROMISE::contains)
        .limit(1)
        .anyMatch(
            word ->
                ConversationVocabulary.PROMISES.contains(word)
                    || (word.equals("can") && before.contains("then")));
  }

  private static boolean isRefused(PhraseOccurrence it) {
    List<String> before = it.wordsBefore().stream().dropWhile(WITHIN_REFUSAL::contains).toList();
    boolean refusesInfinitive =
        before.size() > 1
            && before.getFirst().equals("to")
            && !ConversationVocabulary.CONSENTS.contains(before.get(1))
            && before.stream()
                .limit(7)
                .takeWhile(word -> !Set.of("and", "but", "so").contains(word))
                .anyMatch(
                    word -> ConversationVocabulary.REFUSALS.contains(word) || word.endsWith("n't"));
    return refusesInfinitive
        || REFUSAL_BEFORE.matcher(String.join(" ", it.sentenceBefore().reversed())).find()
        || REFUSAL_AFTER.matcher(it.following()).lookingAt();
  }

  /** Returns whether the word is the state or the heading of one entry in a list of work. */
  private static boolean isListEntry(PhraseOccurrence it) {
    String line = it.text().substring(it.text().lastIndexOf('\n', it.start()) + 1, it.start());
    List<String> label = it.sentenceBefore();
    return (label.isEmpty() || !ConversationVocabulary.VERDICT_LABELS.containsAll(label))
        && (LIST_MARKER.matcher(line).lookingAt()
            || line.stripTrailing().endsWith(":")
            || it.following().startsWith(":"));
  }

  private static boolean isConditional(PhraseOccurrence it) {
    return (it.wordsBefore().stream().limit(1).anyMatch(LINKS::contains)
            && it.sentenceBefore().stream().anyMatch(ConversationVocabulary.PROVISOS::contains))
        || it.sentenceAfter().stream()
            .limit(Math.min(3, it.wordsAfter().size()) + 1)
            .anyMatch(ConversationVocabulary.PROVISOS::contains);
  }

  /** The exact word at the end of a message, or as a sentence of its own, is always a signal. */
  private static boolean isProgressReport(PhraseOccurrence it, String phrase) {
    List<String> before = it.sentenceBefore();
    List<String> after = it.sentenceAfter();
    if (it.written().equals(phrase) && (it.endsText() || (before.isEmpty() && after.isEmpty()))) {
      return false;
    }
    return (!before.contains("all")
            && Stream.concat(
                    before.stream().limit(4),
                    after.stream().limit(Math.min(3, it.wordsAfter().size())))
                .anyMatch(ConversationVocabulary.PARTS::contains))
        || (!it.written().equals(phrase)
            && after.stream().anyMatch(ConversationVocabulary.RESERVATIONS::contains))
        || ConversationVocabulary.CONTINUATION.matcher(it.following()).find();
  }

  private static boolean isAboutWholeWork(PhraseOccurrence it) {
    return it.wordsBefore().stream()
        .takeWhile(word -> !Set.of("and", "but", "so").contains(word))
        .allMatch(
            word ->
                ConversationVocabulary.COURTESIES.contains(word)
                    || ConversationVocabulary.WHOLE.contains(word)
                    || word.equals("think"));
  }

  /**
   * A single word in another case is often part of ordinary prose, as in "I have done the first
   * half". It counts only if it closes a clause about the whole work, or if the speaker declares
   * it.
   */
  private static boolean isSignal(PhraseOccurrence it, String phrase) {
    String written = it.written();
    return written.equals(phrase)
        || written.equals(phrase.toUpperCase(Locale.ROOT))
        || PhraseOccurrence.words(phrase).size() > 1
        || (ConversationVocabulary.COURTESIES.containsAll(it.wordsAfter())
            && isAboutWholeWork(it)
            && it.wordsBefore().stream().limit(1).noneMatch(Set.of("well", "be")::contains))
        || it.wordsBefore().stream().limit(1).anyMatch(SPEAKERS::contains);
  }
}
