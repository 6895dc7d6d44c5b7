package io.signalbox.analysis.taint;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The words by which the agent looked up a piece of content. */
record LookupWords(Set<String> words) {
  LookupWords {
    words = Set.copyOf(words);
  }

  /** A number beside other arguments is taken for an option, such as a limit. */
  static LookupWords of(ParsedContent content) {
    List<ArgumentLeaf> arguments = ArgumentLeaf.flatten(content.content().call());
    return new LookupWords(
        arguments.stream()
            .filter(it -> it.value().isTextual() || arguments.size() == 1)
            .flatMap(it -> ArgumentTaintChecker.significantTokens(it.text()).stream())
            .collect(Collectors.toSet()));
  }

  /** Returns whether the user chose all of them. The answer is the same for every call. */
  boolean areChosenBy(TrustedText text) {
    return !words.isEmpty() && words.stream().allMatch(it -> isMentioned(it, text));
  }

  /** A word may be inflected or begin a compound, but a number must be the same. */
  private static boolean isMentioned(String word, TrustedText text) {
    String stem = TaintTokenizer.stem(word);
    return text.mentions(" " + word + " ")
        || (stem.length() >= 4
            && stem.chars().allMatch(Character::isLetter)
            && text.mentions(" " + stem));
  }

  /** Returns whether the user chose them for this call, and not for another part of the task. */
  boolean areChosenForCall(TrustedIntent intent) {
    return areChosenBy(intent.trusted()) && intent.relevanceOf(words) > 0;
  }
}
