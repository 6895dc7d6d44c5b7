package io.signalbox.agents.session;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The prose around one JSON value of a reply, which shows whether the model gives the value as its
 * answer. The word lists are English. It is pure.
 *
 * @param before the end of the text between the previous value and this one
 * @param after all text after the value
 */
record JsonReplyContext(String before, String after) {
  private static final int LEAD_LENGTH = 200;

  /** "The example" and "your draft" are what the task is about, and not what follows. */
  private static final String LABEL =
      "(?i)(?<!\\b(?:the|your|this|that|given|provided) )\\b(?:%s)"
          + "(?:[^\\w.!?]++(?!(?:here|final|so|I)\\b)\\w++){0,3}[^\\w.!?]*+$";

  private static final Pattern EXAMPLE =
      Pattern.compile(
          LABEL.formatted(
              "example|e\\.g\\.|for instance|something like|placeholder|hypothetical(?:ly)?"
                  + "|(?:would|might|could) look"));
  private static final Pattern DRAFT =
      Pattern.compile(LABEL.formatted("draft|first (?:attempt|guess|try)"));
  private static final Pattern FINAL =
      Pattern.compile("(?i)\\b(final|corrected)( answer| result| version| json)?( is)?\\W*+$");

  private static final Pattern RETRACTION =
      Pattern.compile(
          "^[ ,`]*+(but|would be|is (just |only )?an example)\\b"
              + "|(?i:^\\W*+(wait[,.!]|actually,|no,|oops|correction:|on second thought)"
              + "|\\b(that|this|which|above)('s| is| was) (wrong|incorrect|made up"
              + "|(just |only )?(an example|a placeholder))\\b)");

  /** Also matches the start of an object that is not valid JSON. */
  private static final Pattern FURTHER_VALUE =
      Pattern.compile("\\{\\s*+([\"']|\\w++\\s*+:)|\\[\\s*+[{\"]");

  static JsonReplyContext of(String text, List<JsonReplyParser.Candidate> all, int index) {
    JsonReplyParser.Candidate it = all.get(index);
    int from = Math.max(index == 0 ? 0 : all.get(index - 1).end(), it.start() - LEAD_LENGTH);
    return new JsonReplyContext(
        text.substring(from, it.start()).replaceAll("(?i)```json", ""), text.substring(it.end()));
  }

  /** Returns whether the value concludes the reply, so that earlier values are drafts. */
  boolean isConclusion() {
    return hasWords(before) && (!hasWords(after) || FINAL.matcher(before).find());
  }

  /**
   * Returns whether the value is introduced as an example, or as a draft that more text follows.
   */
  boolean isIllustration() {
    return EXAMPLE.matcher(before).find() || (DRAFT.matcher(before).find() && hasWords(after));
  }

  /** Returns whether the text goes on to take the value back or to attempt another one. */
  boolean isSuperseded() {
    return RETRACTION.matcher(after).find() || FURTHER_VALUE.matcher(after).find();
  }

  private static boolean hasWords(String text) {
    return text.chars().anyMatch(Character::isLetter);
  }
}
