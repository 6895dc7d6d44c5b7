package io.signalbox.analysis.taint;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A text split into the phrases that a trusted author wrote and the remainder. The split compares
 * the words themselves, so it is independent of the expressions and tasks that assembled the text.
 *
 * @param trusted the trusted phrases in text order, one line per contiguous phrase
 */
public record TrustedTextSplit(String trusted, String untrusted) {
  private static final int MIN_PHRASE_WORDS = 3;
  private static final Pattern LINE_BREAK = Pattern.compile("\\R");
  private static final Pattern SPACES = Pattern.compile("\\s+");

  /**
   * The maximum number of words of the text, and of tokens of the trusted texts, that are examined.
   */
  private static final int MAX_WORDS = 20_000;

  /**
   * Splits a text by the phrases that trusted authors wrote. The work is bounded because it runs
   * while a run decides, so words beyond the limit are untrusted.
   */
  public static TrustedTextSplit split(String text, List<String> trustedTexts) {
    return split(text, trustedTexts, false);
  }

  /** Splits a text for an agent whose taint rules may say {@code ownLists}. */
  public static TrustedTextSplit split(String text, List<String> trustedTexts, boolean ownLists) {
    TrustedTextSplit split = byPhrases(text, trustedTexts);
    if (split.untrusted.isEmpty() || !isOneOf(text, trustedTexts)) {
      return split;
    }
    // The marks between the phrases have the same author. Bullets are harmless, and the marks of a
    // quotation must stay, or the quoted text would pass for the author's own.
    String whole = text.lines().filter(it -> !it.isBlank()).collect(Collectors.joining("\n"));
    return new TrustedTextSplit(whole, isOwn(text, ownLists) ? "" : split.untrusted);
  }

  /**
   * Returns whether a trusted author wrote exactly this text and quoted nothing in it. Its split
   * then has no untrusted part, and this answer needs no search for phrases.
   */
  public static boolean isVerbatim(String text, List<String> trustedTexts, boolean ownLists) {
    return isOneOf(text, trustedTexts) && isOwn(text, ownLists);
  }

  private static boolean isOneOf(String text, List<String> trustedTexts) {
    return text.length() <= MAX_WORDS && trustedTexts.contains(text);
  }

  private static boolean isOwn(String text, boolean ownLists) {
    return ContentTrust.isOwnText(ownLists ? QuotedTextSplit.withOwnLists(text) : text);
  }

  private static TrustedTextSplit byPhrases(String text, List<String> trustedTexts) {
    PhraseAutomaton phrases = new PhraseAutomaton(trustedTexts, MAX_WORDS);
    StringBuilder trusted = new StringBuilder();
    StringBuilder untrusted = new StringBuilder();
    int remaining = MAX_WORDS;
    for (String part : LINE_BREAK.split(text, -1)) {
      List<String> words = List.of(SPACES.split(part.strip(), -1));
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

  /**
   * Recognizes every contiguous token sequence of some texts, in time proportional to the phrase's
   * length. It is a suffix automaton over tokens (Blumer et al., "The smallest automaton
   * recognizing the subwords of a text", 1985).
   */
  private static final class PhraseAutomaton {
    static final int START = 0;
    static final int NO_STATE = -1;

    private final List<State> states = new ArrayList<>();
    private int last = START;

    private static final class State {
      private final Map<String, Integer> next;
      private final int length;
      private int link;

      State(int length, int link, Map<String, Integer> next) {
        this.length = length;
        this.link = link;
        this.next = next;
      }
    }

    /**
     * Builds the automaton.
     *
     * @param maxTokens the maximum total number of tokens; later tokens are ignored
     */
    PhraseAutomaton(List<String> texts, int maxTokens) {
      states.add(new State(0, NO_STATE, new HashMap<>()));
      int remaining = maxTokens;
      for (String text : texts) {
        for (String token : TaintTokenizer.tokens(text)) {
          if (remaining-- <= 0) {
            return;
          }
          add(token);
        }
        add("\n" + remaining); // This separator equals no token, so no phrase spans two texts.
      }
    }

    /**
     * Returns the state after the token, or {@link #NO_STATE} if the phrase does not continue with
     * it.
     */
    int transition(int state, String token) {
      return states.get(state).next.getOrDefault(token, NO_STATE);
    }

    private void add(String token) {
      int added = newState(states.get(last).length + 1, START, new HashMap<>());
      int current = last;
      while (current != NO_STATE && !states.get(current).next.containsKey(token)) {
        states.get(current).next.put(token, added);
        current = states.get(current).link;
      }
      if (current != NO_STATE) {
        states.get(added).link = splitState(current, transition(current, token), token);
      }
      last = added;
    }

    /**
     * Returns a state for only the shorter phrases, cloning the target if longer phrases also lead
     * to it.
     */
    private int splitState(int current, int target, String token) {
      State longer = states.get(target);
      int length = states.get(current).length + 1;
      if (longer.length == length) {
        return target;
      }
      int shorter = newState(length, longer.link, new HashMap<>(longer.next));
      for (int it = current;
          it != NO_STATE && transition(it, token) == target;
          it = states.get(it).link) {
        states.get(it).next.put(token, shorter);
      }
      longer.link = shorter;
      return shorter;
    }

    private int newState(int length, int link, Map<String, Integer> next) {
      states.add(new State(length, link, next));
      return states.size() - 1;
    }
  }
}
