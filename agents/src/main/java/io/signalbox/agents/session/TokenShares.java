package io.signalbox.agents.session;

import java.util.List;

/** Divides a number of tokens among texts. All methods are pure. */
final class TokenShares {
  private TokenShares() {}

  /** Returns the texts within the total. Short ones stay whole, and long ones share the rest. */
  static List<String> shorten(List<String> texts, int totalTokens) {
    int[] sizes = texts.stream().mapToInt(PromptTokens::of).sorted().toArray();
    int left = totalTokens;
    for (int i = 0; i < sizes.length; i++) {
      int share = Math.max(0, left / (sizes.length - i));
      if (sizes[i] > share) {
        return texts.stream().map(it -> PromptTokens.shorten(it, share)).toList();
      }
      left -= sizes[i];
    }
    return texts;
  }
}
