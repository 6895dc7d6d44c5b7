package io.signalbox.http.wire;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import java.util.List;
import java.util.regex.Pattern;

/** Validates resource names. They become part of entity IDs, so few characters are allowed. */
public final class Names {
  public static final Pattern FORM = Pattern.compile("[A-Za-z0-9._-]{1,128}");
  public static final String RULE =
      "must be 1 to 128 characters of A-Z, a-z, 0-9, dot, underscore and dash";

  private Names() {}

  /**
   * Validates a name in the path of a read request. A name that cannot exist is reported as not
   * found.
   */
  public static String seek(String what, String name) {
    if (!FORM.matcher(name).matches()) {
      throw Problem.notFound("There is no " + what + " with this name.")
          .withCode(ErrorCode.forMissing(what));
    }
    return name;
  }

  /**
   * Validates a name in the path of a write request. A malformed name is reported as invalid input.
   */
  public static String take(String what, String name) {
    if (!FORM.matcher(name).matches()) {
      String message = "The " + what + " name " + RULE + ".";
      throw Problem.invalid(message, List.of(new Fault("", message)));
    }
    return name;
  }
}
