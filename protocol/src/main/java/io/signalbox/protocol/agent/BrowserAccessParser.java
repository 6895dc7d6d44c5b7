package io.signalbox.protocol.agent;

import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the field {@code browser} of an agent or a crew. */
public final class BrowserAccessParser {
  private static final int MAX_ENTRIES = 100;

  /** A browser sends its origin in lower case, without a path and without the default port. */
  private static final Pattern ORIGIN =
      Pattern.compile(
          "(?!http://.*:80$|https://.*:443$)[a-z][a-z0-9+.-]{0,31}://"
              + "([a-z0-9_.-]{1,253}|\\[[0-9a-f:]{2,39}])(:[1-9][0-9]{0,4})?");

  private static final Pattern TOOL = Pattern.compile("[^\\s\\p{Cc}]{1,256}");

  private BrowserAccessParser() {}

  /** Returns the field if the definition has it, and adds its errors to the reader. */
  public static Optional<BrowserAccess> parse(JsonFieldReader definition) {
    String example =
        "an exact origin such as https://shop.example, in lower case and without a path, a wildcard or the default port";
    if (definition.object(BrowserAccess.FIELD).isEmpty()) {
      return Optional.empty();
    }
    JsonFieldReader fields = definition.nestedObject(BrowserAccess.FIELD);
    var origins = list(fields, "origins", ORIGIN, example);
    var results = list(fields, "results", TOOL, "the name or pattern of a tool");
    return Optional.of(new BrowserAccess(origins, results));
  }

  private static List<String> list(
      JsonFieldReader fields, String name, Pattern format, String expectation) {
    List<String> values = fields.texts(name);
    if (values.size() > MAX_ENTRIES) {
      fields.addError(name, "must have at most " + MAX_ENTRIES + " entries");
    }
    for (int i = 0; i < values.size(); i++) {
      if (!format.matcher(values.get(i)).matches()) {
        fields.addErrorAt("/" + name + "/" + i, "must be " + expectation);
      }
    }
    return values;
  }
}
