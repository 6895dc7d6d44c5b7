package io.signalbox.protocol;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Optional;

/**
 * Parses timestamps in the format that the gateway writes, and delegates all others to Jackson. The
 * general parser accounts for 40% of the time spent reading a journal row.
 */
final class FastInstantDeserializer extends DelegatingDeserializer {
  /** Each 0 stands for a digit. The fraction may end at any position and is followed by Z. */
  private static final String TEMPLATE = "0000-00-00T00:00:00.000000000";

  private static final int FRACTION_START = TEMPLATE.indexOf('.');

  FastInstantDeserializer(JsonDeserializer<?> delegate) {
    super(delegate);
  }

  @Override
  protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> delegate) {
    return new FastInstantDeserializer(delegate);
  }

  @Override
  public Object deserialize(JsonParser parser, DeserializationContext context) throws IOException {
    Optional<Instant> parsed =
        parser.hasToken(JsonToken.VALUE_STRING) ? parse(parser.getText()) : Optional.empty();
    return parsed.isPresent() ? parsed.get() : super.deserialize(parser, context);
  }

  static Optional<Instant> parse(String text) {
    int end = text.length() - 1;
    if (end < FRACTION_START
        || end == FRACTION_START + 1
        || end > TEMPLATE.length()
        || text.charAt(end) != 'Z') {
      return Optional.empty();
    }
    for (int i = 0; i < end; i++) {
      char it = text.charAt(i);
      if (TEMPLATE.charAt(i) == '0' ? it < '0' || it > '9' : it != TEMPLATE.charAt(i)) {
        return Optional.empty();
      }
    }
    int nanos = 0;
    for (int i = FRACTION_START + 1; i < TEMPLATE.length(); i++) {
      nanos = nanos * 10 + (i < end ? text.charAt(i) - '0' : 0);
    }
    try {
      int year = twoDigits(text, 0) * 100 + twoDigits(text, 2);
      var date = LocalDate.of(year, twoDigits(text, 5), twoDigits(text, 8));
      var time = LocalTime.of(twoDigits(text, 11), twoDigits(text, 14), twoDigits(text, 17), nanos);
      return Optional.of(LocalDateTime.of(date, time).toInstant(ZoneOffset.UTC));
    } catch (DateTimeException unusual) {
      return Optional.empty(); // The text is a leap second or not a valid time.
    }
  }

  private static int twoDigits(String text, int offset) {
    return (text.charAt(offset) - '0') * 10 + text.charAt(offset + 1) - '0';
  }
}
