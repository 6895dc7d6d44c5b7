package io.signalbox.analysis.taint;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The words in {@code lexicon.txt} with which people request effects and name topics. A missing
 * word causes an approval request, unless {@link ImplicitRequest} finds the call in the user's
 * words.
 */
final class TaintLexicon {
  /** Matches an umlaut as it is transliterated in tool names. */
  private static final Pattern UMLAUT = Pattern.compile("([aou])e");

  private static final char FIRST_UNSPACED = 0x3040;

  /** The words that end with {@code *}, by their first three letters. */
  private static final Map<String, List<String>> PREFIXES = new HashMap<>();

  private static final Set<String> NOUNS = new HashSet<>();
  private static final Map<String, Set<RequestedEffect>> EFFECTS = new HashMap<>();
  private static final Map<String, Set<RequestTopic>> TOPICS = new HashMap<>();

  static {
    List<String> heading = List.of();
    for (String line : readLines()) {
      List<String> words = List.of(line.strip().split(" ", -1));
      if (line.startsWith("  ")) {
        put(heading, words);
      } else if (!line.isBlank() && !line.startsWith("#")) {
        heading = words;
      }
    }
  }

  private static List<String> readLines() {
    try (InputStream in = TaintLexicon.class.getResourceAsStream("lexicon.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void put(List<String> heading, List<String> words) {
    switch (heading.getFirst()) {
      case "nouns" -> NOUNS.addAll(words);
      case "effect" -> put(EFFECTS, enumFor(RequestedEffect.class, heading), words);
      case "topic" -> put(TOPICS, enumFor(RequestTopic.class, heading), words);
      default -> throw new IllegalStateException("lexicon.txt: " + heading);
    }
  }

  private static <E extends Enum<E>> E enumFor(Class<E> kind, List<String> heading) {
    return Enum.valueOf(kind, heading.getLast().toUpperCase(Locale.ROOT));
  }

  private static <E extends Enum<E>> void put(
      Map<String, Set<E>> index, E constant, List<String> words) {
    words.stream()
        .filter(it -> it.endsWith("*") && it.length() > 3)
        .forEach(
            it -> PREFIXES.computeIfAbsent(it.substring(0, 3), _ -> new ArrayList<>()).add(it));
    words.forEach(word -> index.computeIfAbsent(word, _ -> EnumSet.of(constant)).add(constant));
  }

  static Set<RequestedEffect> effects(String token) {
    return lookUp(EFFECTS, token, EnumSet.noneOf(RequestedEffect.class));
  }

  static Set<RequestTopic> topics(String token) {
    return lookUp(TOPICS, token, EnumSet.noneOf(RequestTopic.class));
  }

  /** Returns whether the word is a noun unless it is in an imperative position. */
  static boolean isNoun(String token) {
    return NOUNS.contains(token);
  }

  private static <E extends Enum<E>> Set<E> lookUp(
      Map<String, Set<E>> words, String token, EnumSet<E> empty) {
    String stem = TaintTokenizer.stem(token);
    EnumSet<E> found = EnumSet.copyOf(empty);
    found.addAll(words.getOrDefault(token, empty));
    found.addAll(words.getOrDefault(stem, empty));
    if (found.isEmpty() && (token.contains("ae") || token.contains("oe") || token.contains("ue"))) {
      found.addAll(lookUp(words, UMLAUT.matcher(token).replaceAll("$1"), empty));
    }
    if (token.endsWith("ing")) {
      found.addAll(words.getOrDefault(stem + "e", empty));
    }
    if (!token.isEmpty() && token.charAt(0) >= FIRST_UNSPACED) {
      // Chinese and Japanese have no spaces, so a word may be anywhere in the token.
      for (int i = 0; i + 2 <= token.length(); i++) {
        found.addAll(words.getOrDefault(token.substring(i, i + 2), empty));
      }
    }
    List<String> prefixes = token.length() < 3 ? null : PREFIXES.get(token.substring(0, 3));
    if (prefixes != null) {
      for (String prefix : prefixes) {
        if (token.regionMatches(0, prefix, 0, prefix.length() - 1)) {
          found.addAll(words.getOrDefault(prefix, empty));
        }
      }
    }
    return found;
  }
}
