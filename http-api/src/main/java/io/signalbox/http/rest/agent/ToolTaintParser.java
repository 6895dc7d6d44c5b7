package io.signalbox.http.rest.agent;

import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses a tool's taint settings, which state how far its results are trusted and how sensitive its
 * arguments are.
 */
public final class ToolTaintParser {
  private static final List<String> RESULTS = List.of("untrusted", "trusted");
  private static final List<String> ACTIONS = List.of("ask", "block", "allow", "ignore");
  private static final List<String> ROLES =
      List.of("destination", "object", "power", "address", "detail", "payload");

  private static final int MAX_KNOWN_RECIPIENTS = 1000;
  private static final Pattern RECIPIENT =
      Pattern.compile("[^*\\s][^*]{0,253}|\\*@[\\w-]{1,63}(\\.[\\w-]{1,63}){1,8}");

  private ToolTaintParser() {}

  /** Parses the field {@code taint} of a tool or a taint rule. */
  public static Optional<ToolTaint> parse(JsonFieldReader tool) {
    if (tool.object("taint").isEmpty()) {
      return Optional.empty();
    }
    JsonFieldReader taint = tool.nestedObject("taint");
    String results = taint.choice("results", RESULTS);
    // Responses have the flag trusted in place of results.
    boolean isTrusted = taint.flag("trusted", results.equals("trusted"));
    if (taint.text("results").isPresent() && isTrusted != results.equals("trusted")) {
      taint.addError("trusted", "contradicts results; remove one of them");
    }
    List<String> fields = taint.texts("trustedFields");
    boolean sensitive = taint.flag("sensitive", false);
    boolean outside = taint.flag("outside", false);
    Map<String, String> arguments = taint.textMap("arguments");
    for (var argument : arguments.entrySet()) {
      if (!ROLES.contains(argument.getValue())) {
        taint.addError("arguments", argument.getKey() + " must be one of " + ROLES);
      }
    }
    Optional<String> action = taint.text("onTainted");
    taint.choice("onTainted", ACTIONS);
    return Optional.of(
        new ToolTaint(
            isTrusted, fields, sensitive, outside, arguments, action, knownRecipients(taint)));
  }

  private static List<String> knownRecipients(JsonFieldReader taint) {
    List<String> known = taint.texts("knownRecipients");
    if (known.size() > MAX_KNOWN_RECIPIENTS) {
      taint.addError(
          "knownRecipients",
          "has %d entries, but the limit is %d; name a directory as tool:NAME for more"
              .formatted(known.size(), MAX_KNOWN_RECIPIENTS));
    }
    var invalid = known.stream().filter(it -> !RECIPIENT.matcher(it).matches()).findFirst();
    invalid.ifPresent(
        it ->
            taint.addError(
                "knownRecipients",
                "\"%s\" must be one recipient of at most 254 characters, or a domain such as *@firm.example"
                    .formatted(it)));
    return known;
  }
}
