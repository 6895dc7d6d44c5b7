package io.signalbox.runtime.storage;

import static com.google.common.base.Preconditions.checkArgument;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The time and id of a page's last item in a list ordered by time. It is opaque to clients. */
public record PageCursor(Instant at, String id) {
  /** Admits only times and ids that PostgreSQL accepts. */
  private static final Pattern PLAIN = Pattern.compile("(?:(\\d+)|(\\d{4}-\\S+)) ([^\\x00]+)");

  public String encode() {
    return toOpaque(ChronoUnit.MICROS.between(Instant.EPOCH, at) + " " + id);
  }

  /** Returns the only form that nodes of earlier versions accept for the audit log. */
  public String encodeWithIsoTime() {
    return toOpaque(at + " " + id);
  }

  /** Reads either form, or returns nothing if the text is not a cursor. */
  public static Optional<PageCursor> parse(String text) {
    try {
      Matcher plain = PLAIN.matcher(fromOpaque(text));
      if (!plain.matches()) {
        return Optional.empty();
      }
      Instant at =
          plain.group(1) == null
              ? Instant.parse(plain.group(2))
              : Instant.EPOCH.plus(Long.parseLong(plain.group(1)), ChronoUnit.MICROS);
      return Optional.of(new PageCursor(at, plain.group(3)));
    } catch (IllegalArgumentException | DateTimeException _) {
      return Optional.empty();
    }
  }

  /** Returns any text in the form that all cursors have. */
  public static String toOpaque(String plain) {
    byte[] bytes = plain.getBytes(StandardCharsets.UTF_8);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Reverses {@link #toOpaque}, or throws {@link IllegalArgumentException}. */
  public static String fromOpaque(String text) {
    String plain = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8);
    checkArgument(!plain.contains("\0"), "A cursor cannot contain a NUL.");
    return plain;
  }
}
