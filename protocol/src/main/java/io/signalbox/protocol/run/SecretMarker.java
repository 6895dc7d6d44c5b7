package io.signalbox.protocol.run;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The placeholder for a secret's value in expressions, the journal, the history and logs. It only
 * uses characters that URL encoding leaves unchanged, so it can still be found inside a URL.
 *
 * @param secret the name under {@code use.secrets}, or {@link #AUTHORIZATION}
 * @param field one field of a structured secret, such as {@code password}
 * @param tag the run's unguessable tag, which prevents external text from imitating a marker
 */
public record SecretMarker(String secret, Optional<String> field, String tag) {
  /** The reserved name for the credentials that a task's authentication resolves to. */
  public static final String AUTHORIZATION = "authorization";

  /** The prefix of every marker. */
  public static final String PREFIX = "__secret.";

  /** The pattern for the names of secrets and their fields. */
  public static final Pattern NAME = Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9_-]{0,62})");

  private static final String PART = "[A-Za-z0-9][A-Za-z0-9_-]{0,62}";
  private static final Pattern MARKER =
      Pattern.compile("__secret\\.(" + PART + ")(?:\\.(" + PART + "))?\\.([0-9a-f]{16})__");

  /** Parses {@code NAME} or {@code NAME.FIELD}. */
  public static SecretMarker of(String reference, String tag) {
    int dot = reference.indexOf('.');
    return dot < 0
        ? new SecretMarker(reference, Optional.empty(), tag)
        : new SecretMarker(
            reference.substring(0, dot), Optional.of(reference.substring(dot + 1)), tag);
  }

  /** Finds markers in a text, whatever their tag; see {@link #fromMatch}. */
  public static Matcher matcher(String text) {
    return MARKER.matcher(text);
  }

  /** Returns the marker that a matcher from {@link #matcher} has just found. */
  public static SecretMarker fromMatch(Matcher match) {
    return new SecretMarker(match.group(1), Optional.ofNullable(match.group(2)), match.group(3));
  }

  /** {@code NAME} or {@code NAME.FIELD}. */
  public String reference() {
    return secret + field.map(it -> "." + it).orElse("");
  }

  /** Returns the marker as it appears in text. */
  public String text() {
    return PREFIX + reference() + "." + tag + "__";
  }
}
