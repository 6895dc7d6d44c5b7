package io.signalbox.runtime.taint;

import java.util.List;

/**
 * A text split into the phrases that a trusted author wrote and the remainder. The split compares
 * the words themselves, so it is independent of the expressions and tasks that assembled the text.
 *
 * @param own the trusted phrases in text order, one line per contiguous phrase
 */
public record Vouched(String own, String rest) {
  private static final int SHORTEST = 3;

  /**
   * The maximum number of words of the text, and of tokens of the trusted texts, that are examined.
   */
  private static final int MOST = 20_000;

  /**
   * Splits a text by the phrases that trusted authors wrote. The work is bounded because it runs
   * while a run decides, so words beyond the limit are untrusted.
   */
  public static Vouched of(String text, List<String> written) {
    Phrases phrases = new Phrases(written, MOST);
    StringBuilder own = new StringBuilder();
    StringBuilder rest = new StringBuilder();
    int left = MOST;
    for (String part : text.split("\\R", -1)) {
      List<String> words = List.of(part.strip().split("\\s+", -1));
      int known = Math.min(left, words.size());
      int at = 0;
      while (at < known) {
        int end = longest(words.subList(0, known), at, phrases);
        boolean whole = at == 0 && end == words.size();
        if (end - at >= SHORTEST || (whole && end > at)) {
          own.append(String.join(" ", words.subList(at, end))).append('\n');
          at = end;
        } else {
          rest.append(words.get(at)).append(' ');
          at++;
        }
      }
      rest.append(String.join(" ", words.subList(known, words.size()))).append('\n');
      left -= known;
    }
    return new Vouched(own.toString().strip(), rest.toString().strip());
  }

  private static int longest(List<String> words, int from, Phrases phrases) {
    int end = from;
    int state = Phrases.START;
    for (int i = from; i < words.size(); i++) {
      for (String token : Words.tokens(words.get(i))) {
        state = phrases.after(state, token);
        if (state == Phrases.NOWHERE) {
          return end;
        }
      }
      if (state == Phrases.START) {
        return end; // A phrase must begin with a word.
      }
      end = i + 1;
    }
    return end;
  }
}
