package io.signalbox.analysis.taint;

import java.util.List;

/**
 * A text split into the phrases that a trusted author wrote and the remainder. The split compares
 * the words themselves, so it is independent of the expressions and tasks that assembled the text.
 *
 * @param trusted the trusted phrases in text order, one line per contiguous phrase
 */
public record TrustedTextSplit(String trusted, String untrusted) {
  private static final int MIN_PHRASE_WORDS = 3;

  /**
   * The maximum number of words of the text, and of tokens of the trusted texts, that are examined.
   */
  private static final int MAX_WORDS = 20_000;

  /**
   * Splits a text by the phrases that trusted authors wrote. The work is bounded because it runs
   * while a run decides, so words beyond the limit are untrusted.
   */
  public static TrustedTextSplit split(String text, List<String> trustedTexts) {
    PhraseAutomaton phrases = new PhraseAutomaton(trustedTexts, MAX_WORDS);
    StringBuilder trusted = new StringBuilder();
    StringBuilder untrusted = new StringBuilder();
    int remaining = MAX_WORDS;
    for (String part : text.split("\\R", -1)) {
      List<String> words = List.of(part.strip().split("\\s+", -1));
      int examined = Math.min(remaining, words.size());
      int index = 0;
      while (index < examined) {
        int end = longestTrustedPhrase(words.subList(0, examined), index, phrases);
        boolean wholeLine = index == 0 && end == words.size();
        if (end - index >= MIN_PHRASE_WORDS || (wholeLine && end > index)) {
          trusted.append(String.join(" ", words.subList(index, end))).append('\n');
          index = end;
        } else {
          untrusted.append(words.get(index)).append(' ');
          index++;
        }
      }
      untrusted.append(String.join(" ", words.subList(examined, words.size()))).append('\n');
      remaining -= examined;
    }
    return new TrustedTextSplit(trusted.toString().strip(), untrusted.toString().strip());
  }

  private static int longestTrustedPhrase(List<String> words, int from, PhraseAutomaton phrases) {
    int end = from;
    int state = PhraseAutomaton.START;
    for (int i = from; i < words.size(); i++) {
      for (String token : TaintTokenizer.tokens(words.get(i))) {
        state = phrases.transition(state, token);
        if (state == PhraseAutomaton.NO_STATE) {
          return end;
        }
      }
      if (state == PhraseAutomaton.START) {
        return end; // A phrase must begin with a word.
      }
      end = i + 1;
    }
    return end;
  }
}
