package io.signalbox.runtime.thread;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The time and id of a page's last item. Its text is opaque to clients. */
record CallLogCursor(Instant at, String id) {
  private static final Pattern PLAIN = Pattern.compile("(\\d{1,17}) (\\P{Cntrl}+)");

  String encode() {
    String plain = ChronoUnit.MICROS.between(Instant.EPOCH, at) + " " + id;
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(plain.getBytes(StandardCharsets.UTF_8));
  }

  static CallLogCursor of(ModelCallRecord call) {
    return new CallLogCursor(call.result().startedAt(), call.id());
  }

  static CallLogCursor parse(String text) {
    try {
      Matcher plain =
          PLAIN.matcher(new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8));
      if (plain.matches()) {
        return new CallLogCursor(
            Instant.EPOCH.plus(Long.parseLong(plain.group(1)), ChronoUnit.MICROS), plain.group(2));
      }
    } catch (IllegalArgumentException _) {
      // This is reported below, like any other text that is no cursor.
    }
    throw invalid();
  }

  static RefusalException invalid() {
    return RefusalException.invalid(
            "The cursor does not belong to this list. Leave it out to start at the beginning.")
        .withCode(ErrorCode.INVALID_CURSOR);
  }

  /** Returns a page of rows that were queried with a limit of one more than the page's. */
  static <T> CallLog.Page page(
      List<T> rows, int limit, Function<T, ObjectNode> item, Function<T, CallLogCursor> cursor) {
    return new CallLog.Page(
        rows.stream().limit(limit).map(item).toList(),
        rows.size() > limit
            ? Optional.of(cursor.apply(rows.get(limit - 1)).encode())
            : Optional.empty());
  }
}
