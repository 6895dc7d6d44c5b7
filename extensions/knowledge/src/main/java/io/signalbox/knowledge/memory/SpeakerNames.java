package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryNote;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Relates a query about a person to that person's messages. A reranker is trained on text in the
 * third person, and does not know that "I moved" from Ada answers "Where did Ada move?".
 */
final class SpeakerNames {
  private static final int MAX_NAME_LENGTH = 60;
  private static final Pattern FIRST_PERSON =
      Pattern.compile("\\b(?:I(?:['’](?:m|ve|ll|d)| am| have)?|me|[Mm]y)\\b");
  private static final Map<String, String> ENDINGS =
      Map.of(
          "I'm", " is", "I am", " is", "I've", " has", "I have", " has", "I'll", " will", "I'd",
          " would", "my", "'s", "My", "'s");

  private SpeakerNames() {}

  /** Returns whether the query's terms include the first word of the author's name. */
  static boolean isNamed(MemoryNote note, List<String> queryStems) {
    return !Collections.disjoint(
        MemoryTextAnalyzer.stems(name(note)).stream().limit(1).toList(), queryStems);
  }

  /** Replaces the English pronouns of the first person with the name of the note's author. */
  static String inThirdPerson(String text, MemoryNote note) {
    String name = name(note);
    return name.isBlank() || name.length() > MAX_NAME_LENGTH
        ? text
        : FIRST_PERSON
            .matcher(text)
            .replaceAll(
                it ->
                    Matcher.quoteReplacement(
                        name + ENDINGS.getOrDefault(it.group().replace('’', '\''), "")));
  }

  /** A principal such as {@code user:ada} is called by its last part. */
  private static String name(MemoryNote note) {
    return note.by().substring(note.by().lastIndexOf(':') + 1);
  }
}
