package io.signalbox.http.wire;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Parses {@code application/x-www-form-urlencoded} bodies. */
public final class Forms {
  private static final int MOST = 100;

  private Forms() {}

  /** Returns the fields by name. If a name is repeated, the last value wins. */
  public static Map<String, String> read(String body) {
    Map<String, String> form = new LinkedHashMap<>();
    for (String pair : body.split("&", MOST)) {
      int is = pair.indexOf('=');
      if (is > 0) {
        form.put(decoded(pair.substring(0, is)), decoded(pair.substring(is + 1)));
      }
    }
    return form;
  }

  private static String decoded(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw Problem.malformed("The form is not correctly percent-encoded: " + e.getMessage());
    }
  }
}
