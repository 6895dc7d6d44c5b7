package io.signalbox.protocol.agent;

import com.google.common.base.Strings;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The place of a hosted agent's tool call among the replies to one message. The call's id encodes
 * it, so the run knows which calls the model has requested together.
 *
 * @param reply the number of the model call
 * @param index the position within that reply, starting at 1
 */
public record ReplyPosition(int reply, int index) {
  private static final Pattern ID = Pattern.compile("m(\\d{4,9})t(\\d{3,9})");

  /** Returns the position, unless the id is that of a call which no model has requested. */
  public static Optional<ReplyPosition> parse(String callId) {
    Matcher parts = ID.matcher(callId);
    return parts.matches()
        ? Optional.of(
            new ReplyPosition(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
        : Optional.empty();
  }

  public String callId() {
    return "m" + pad(reply, 4) + "t" + pad(index, 3);
  }

  private static String pad(int number, int digits) {
    return Strings.padStart(Integer.toString(number), digits, '0');
  }

  /** Returns whether the other call comes earlier in the same reply. */
  public boolean follows(ReplyPosition other) {
    return reply == other.reply && index > other.index;
  }
}
