package io.signalbox.replay;

import java.util.Locale;
import java.util.regex.Pattern;

/** Tells from the name of an argument what kind of value it holds. All methods are pure. */
final class ArgumentNames {
  private static final Pattern WORD_START = Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|[^A-Za-z0-9]+");
  private static final Pattern PROSE =
      Pattern.compile(
          "text|body|message|msg|content|subject|title|note|comment|reason|summary|description"
              + "|explanation|memo|answer|reply|question|prompt|justification|detail|thought"
              + "|feedback|remark|greeting|caption|rationale");
  private static final Pattern SEARCH = Pattern.compile("query|q|search|topic|keyword");
  private static final Pattern EXACT =
      Pattern.compile(
          "to|cc|bcc|from|recipient|payee|name|address|street|account|customer|user|id|key|path"
              + "|file|url|uri|sql|command|cmd|code|script|patch|diff|statu|date|time|amount");
  private static final Pattern UNORDERED =
      Pattern.compile(
          "to|cc|bcc|recipient|tag|label|assignee|reviewer|attendee|email|member|participant"
              + "|invitee|guest|watcher|categorie|permission|scope|role");
  private static final Pattern IDENTIFYING =
      Pattern.compile("id|key|path|file|order|invoice|ticket|account|table|branch|folder|resource");
  private static final Pattern SCOPE =
      Pattern.compile("(?i)(tenant|org|organi[sz]ation|workspace|project|team|store|shop).?id");

  /** What the name of an argument says about its text. */
  enum TextKind {
    PROSE,
    SEARCH,
    EXACT,
    UNKNOWN
  }

  static TextKind textKind(String field) {
    String noun = lastWord(field);
    if (EXACT.matcher(noun).matches()) {
      return TextKind.EXACT;
    }
    if (PROSE.matcher(noun).matches()) {
      return TextKind.PROSE;
    }
    return SEARCH.matcher(noun).matches() ? TextKind.SEARCH : TextKind.UNKNOWN;
  }

  /** Returns whether the order of a list with this name has no meaning. */
  static boolean isUnordered(String field) {
    return UNORDERED.matcher(lastWord(field)).matches();
  }

  /** Returns whether the argument names the thing that a call concerns. */
  static boolean isIdentifying(String field) {
    return IDENTIFYING.matcher(lastWord(field)).matches();
  }

  /** Returns whether the argument names a container that unrelated calls have in common. */
  static boolean isScope(String field) {
    return SCOPE.matcher(field).matches();
  }

  /** Returns the last word of a field's name, in lower case and without a plural's ending. */
  private static String lastWord(String field) {
    String written = WORD_START.splitAsStream(field).reduce((_, last) -> last).orElse("");
    String word = written.toLowerCase(Locale.ROOT);
    return word.endsWith("s") && !word.endsWith("ss") ? word.substring(0, word.length() - 1) : word;
  }
}
