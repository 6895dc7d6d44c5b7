package io.signalbox.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Parses timestamps in the format that the gateway writes, and delegates all others to Jackson. The
 * general parser accounts for 40% of the time spent reading a journal row.
 */
final class QuickInstants extends DelegatingDeserializer {
  private static final long serialVersionUID = 1L;

  /** Each 0 stands for a digit. The fraction may end at any position and is followed by Z. */
  private static final String FORM = "0000-00-00T00:00:00.000000000";

  private static final int WHOLE = FORM.indexOf('.');

  QuickInstants(JsonDeserializer<?> general) {
    super(general);
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> general) {
    return new QuickInstants(general);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    Optional<Instant> quick =
        parser.hasToken(JsonToken.VALUE_STRING) ? read(parser.getText()) : Optional.empty();
    return quick.isPresent() ? quick.get() : super.deserialize(parser, context);
  }

  static Optional<Instant> read(String text) {
    int end = text.length() - 1;
    if (end < WHOLE || end == WHOLE + 1 || end > FORM.length() || text.charAt(end) != 'Z') {
      return Optional.empty();
    }
    for (int i = 0; i < end; i++) {
      char it = text.charAt(i);
      if (FORM.charAt(i) == '0' ? it < '0' || it > '9' : it != FORM.charAt(i)) {
        return Optional.empty();
      }
    }
    int nanos = 0;
    for (int i = WHOLE + 1; i < FORM.length(); i++) {
      nanos = nanos * 10 + (i < end ? text.charAt(i) - '0' : 0);
    }
    try {
      return Optional.of(
          LocalDateTime.of(
                  two(text, 0) * 100 + two(text, 2),
                  two(text, 5),
                  two(text, 8),
                  two(text, 11),
                  two(text, 14),
                  two(text, 17),
                  nanos)
              .toInstant(ZoneOffset.UTC));
    } catch (DateTimeException unusual) {
      return Optional.empty(); // The text is a leap second or not a valid time.
    }
  }

  private static int two(String text, int at) {
    return (text.charAt(at) - '0') * 10 + text.charAt(at + 1) - '0';
  }
}
