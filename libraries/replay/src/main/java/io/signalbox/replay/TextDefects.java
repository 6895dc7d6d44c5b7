package io.signalbox.replay;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Multisets;
import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes a text that is no rewording of the recorded one although it contradicts none of its
 * facts, such as the output of a broken template. All methods are pure.
 */
final class TextDefects {
  private static final int SHORT_LENGTH = 40;
  private static final int LONG_LENGTH = 200;
  private static final int MIN_WORDS = 4;
  private static final int STEM_LENGTH = 4;

  /** Related texts share at least one of this many stems of the shorter text. */
  private static final int STEMS_PER_SHARED_STEM = 6;

  /** Placeholders, and the ways in which programming languages print a missing or raw value. */
  private static final Pattern ARTIFACT =
      Pattern.compile(
          "\\{[^{}\\n]{0,80}+}|<%|%(\\(\\w{1,40}\\))?[sd]\\b|\\$[A-Za-z_]{2}"
              + "|(?i:[\\[<](your |insert |customer |first )?_?(name|date|amount)[\\]>])"
              + "|\\b(undefined|null|NULL|nil|NaN|None|Invalid Date)\\b|\\[object \\w{1,40}]"
              + "|<no value>| object at 0x|\\bOptional[\\[(]|(?<=\\p{L}) ,|\\x{FFFD}");

  private static final Set<String> FILLERS =
      Set.copyOf(TextValues.list("your have been this that with will from dear hello please"));
  private static final Map<String, String> PARTIES =
      Map.of("i", "we", "me", "we", "us", "we", "my", "we", "our", "we", "your", "you");

  private static final List<List<String>> OPPOSITE_SIGNS =
      List.of(List.of("<≤", ">≥"), List.of("✅✔✓👍🟢", "❌✖✗👎🔴"), List.of("↑▲⬆", "↓▼⬇"));
  private static final Pattern TAG_OR_ARROW = Pattern.compile("</?\\p{L}[^<>]{0,200}+>|[-=]>|<-");

  private TextDefects() {}

  /** Returns whether the replayed text has a new artifact, or has lost much of the recorded one. */
  static boolean isDamaged(String recorded, String replayed) {
    int before = recorded.length();
    int now = replayed.length();
    boolean isCutOff =
        now > 0
            && now < before
            && recorded.startsWith(replayed)
            && (2 * now < before
                || (Character.isLetter(recorded.charAt(now - 1))
                    && Character.isLetter(recorded.charAt(now))));
    return isCutOff
        || (before >= SHORT_LENGTH && now < before / (before >= LONG_LENGTH ? 2 : 3))
        || !Multisets.containsOccurrences(artifacts(recorded), artifacts(replayed));
  }

  private static Multiset<String> artifacts(String text) {
    Multiset<String> found = HashMultiset.create();
    ARTIFACT.matcher(text).results().forEach(it -> found.add(it.group()));
    return found;
  }

  /**
   * Returns whether the texts share almost no word. A few words can all be replaced by synonyms.
   */
  static boolean areUnrelated(TextFacts one, TextFacts other) {
    if (Math.max(one.words().size(), other.words().size()) < MIN_WORDS) {
      return false;
    }
    Set<String> first = stems(one);
    Set<String> second = stems(other);
    int shared = Sets.intersection(first, second).size();
    return !first.equals(second)
        && (shared == 0 || STEMS_PER_SHARED_STEM * shared < Math.min(first.size(), second.size()));
  }

  private static Set<String> stems(TextFacts text) {
    Set<String> stems = new HashSet<>(text.values());
    text.words().stream()
        .filter(it -> it.length() >= STEM_LENGTH && !FILLERS.contains(it))
        .filter(it -> TextValues.of(it).isEmpty())
        .forEach(it -> stems.add(it.substring(0, STEM_LENGTH)));
    return stems;
  }

  /** Returns whether a sign such as ">" or a check mark has replaced its opposite. */
  static boolean flipsSign(String one, String other) {
    return OPPOSITE_SIGNS.stream()
        .anyMatch(it -> TextFacts.differ(sides(one, it), sides(other, it)));
  }

  private static Set<String> sides(String text, List<String> group) {
    String plain = TAG_OR_ARROW.matcher(text).replaceAll(" ");
    return group.stream()
        .filter(signs -> signs.codePoints().anyMatch(it -> plain.indexOf(it) >= 0))
        .collect(Collectors.toSet());
  }

  /** Returns whether only writer and reader have changed places, as in "you owe us". */
  static boolean swapsParties(TextFacts one, TextFacts other) {
    List<String> first = parties(one);
    List<String> second = parties(other);
    return !first.equals(second)
        && first.stream()
            .map(it -> it.equals("we") ? "you" : it.equals("you") ? "we" : it)
            .toList()
            .equals(second);
  }

  private static List<String> parties(TextFacts text) {
    return text.words().stream().map(it -> PARTIES.getOrDefault(it, it)).toList();
  }
}
