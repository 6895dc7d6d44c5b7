package io.signalbox.text.conversation;

import static io.signalbox.text.conversation.ConversationVocabulary.CONDITIONS;
import static io.signalbox.text.conversation.ConversationVocabulary.FILLERS;
import static io.signalbox.text.conversation.ConversationVocabulary.NEGATIONS;

import java.text.Normalizer;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One place at which a phrase stands in a text as whole words, in any case, with the words around
 * it. Scripts that are written without spaces need no word boundary.
 */
record PhraseOccurrence(String text, int start, int end) {
  private static final String UNSPACED =
      "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsHangul}\\p{IsThai}\\p{IsLao}\\p{IsKhmer}\\p{IsMyanmar}ー";
  private static final String LETTER = "[\\p{L}\\p{M}\\p{N}&&[^" + UNSPACED + "]]";
  private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{M}\\p{N}']+");
  private static final Pattern UNSPACED_LETTER = Pattern.compile("[" + UNSPACED + "]");
  private static final Pattern CLAUSE_END = Pattern.compile("[.,;:!?\\n。、؟،।—–]| - ");
  private static final Pattern SENTENCE_END = Pattern.compile("[.!?\\n。؟।]");
  private static final Pattern QUESTION = Pattern.compile("[^.;:!\\n。।,、]*[?؟]");
  private static final Pattern DENIED =
      Pattern.compile("(?i)\\W{0,3}[:=]\\W{0,3}(no|false|not yet)\\s*(?![\\w\\s])");
  private static final Pattern MARKUP =
      Pattern.compile("[*`\\p{Cf}\\uFE0F]|(?<![\\p{L}\\p{N}_])_++|(?<!_)_++(?![\\p{L}\\p{N}])");
  private static final Pattern STRUCK = Pattern.compile("~~[^~\\n]{1,200}+~~");
  private static final int CONTEXT_LENGTH = 120;
  private static final int MAX_OCCURRENCES = 200;

  /** Removes a model's reasoning, Markdown emphasis and the differences between Unicode forms. */
  static String normalize(String text) {
    String normalized =
        Normalizer.normalize(ReasoningMarkup.withoutBlocks(text), Normalizer.Form.NFKC);
    String composed = normalized.replace('’', '\'').replace("\\_", "_");
    return MARKUP.matcher(STRUCK.matcher(composed).replaceAll(" ")).replaceAll("").strip();
  }

  /** Returns the last occurrences of a phrase. Both arguments must be normalized. */
  static List<PhraseOccurrence> find(String text, String phrase) {
    if (phrase.isEmpty()) {
      return List.of();
    }
    var quoted = Pattern.compile("\\s+").splitAsStream(phrase).map(Pattern::quote);
    String words = quoted.collect(Collectors.joining("\\s++"));
    boolean startsWithLetter = Character.toString(phrase.codePointAt(0)).matches(LETTER);
    String before = startsWithLetter ? "(?<!%s)(?<!%s[-_'])".formatted(LETTER, LETTER) : "";
    boolean endsWithLetter =
        Character.toString(phrase.codePointBefore(phrase.length())).matches(LETTER);
    String after = endsWithLetter ? "(?![-_']?%s)".formatted(LETTER) : "";
    List<PhraseOccurrence> all =
        Pattern.compile(before + words + after, Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE)
            .matcher(text)
            .results()
            .map(it -> new PhraseOccurrence(text, it.start(), it.end()))
            .toList();
    return all.subList(Math.max(0, all.size() - MAX_OCCURRENCES), all.size());
  }

  /** Returns the words of a text in lower case. */
  static List<String> words(String text) {
    return WORD.matcher(text.toLowerCase(Locale.ROOT))
        .results()
        .map(it -> it.group().replaceAll("^'|'$", ""))
        .filter(it -> !it.isEmpty())
        .toList();
  }

  String written() {
    return text.substring(start, end);
  }

  boolean isUnspaced() {
    return UNSPACED_LETTER.matcher(written()).find();
  }

  boolean isInside(PhraseOccurrence other) {
    return other.start <= start && end <= other.end && other.end - other.start > end - start;
  }

  /** Returns the words of the clause that precede the phrase, nearest first. */
  List<String> wordsBefore() {
    return words(clauseBefore()).reversed();
  }

  List<String> wordsAfter() {
    return words(clauseAfter());
  }

  /** Returns the words of the sentence that precede the phrase, nearest first. */
  List<String> sentenceBefore() {
    String[] sentences = SENTENCE_END.split(preceding(), -1);
    return words(sentences[sentences.length - 1]).reversed();
  }

  List<String> sentenceAfter() {
    return startsNewSentence() ? List.of() : words(SENTENCE_END.split(following(), 2)[0]);
  }

  /** Returns whether no word follows the phrase. */
  boolean endsText() {
    return !WORD.matcher(text).region(end, text.length()).find();
  }

  /** Returns the nearest preceding word of the clause that carries meaning, or an empty string. */
  String governingWord() {
    return wordsBefore().stream().filter(it -> !FILLERS.contains(it)).findFirst().orElse("");
  }

  /** Returns whether the text states the phrase, and does not deny, suppose or ask it. */
  boolean isAsserted() {
    String next = wordsAfter().stream().findFirst().orElse("");
    return !isNegated()
        && !CONDITIONS.contains(governingWord())
        && !(CONDITIONS.contains(next) && !startsNewSentence())
        && !QUESTION.matcher(following()).lookingAt();
  }

  /** Models often leave out the full stop between an end word and the next sentence. */
  private boolean startsNewSentence() {
    return clauseAfter().strip().matches("\\p{Lu}\\p{Ll}.*");
  }

  private boolean isNegated() {
    String word = governingWord();
    List<String> after = wordsAfter();
    return NEGATIONS.contains(word)
        || word.endsWith("n't")
        || (after.size() == 1 && ConversationVocabulary.FINAL_NEGATIONS.contains(after.getFirst()))
        || DENIED.matcher(following()).lookingAt()
        || ConversationVocabulary.NEGATING_PREFIX.matcher(clauseBefore()).find()
        || ConversationVocabulary.NEGATING_SUFFIX.matcher(clauseAfter()).lookingAt();
  }

  private String preceding() {
    return text.substring(Math.max(0, start - CONTEXT_LENGTH), start);
  }

  String following() {
    return text.substring(end, Math.min(text.length(), end + CONTEXT_LENGTH));
  }

  private String clauseBefore() {
    String[] clauses = CLAUSE_END.split(preceding(), -1);
    return clauses[clauses.length - 1];
  }

  private String clauseAfter() {
    return CLAUSE_END.split(following(), 2)[0];
  }
}
