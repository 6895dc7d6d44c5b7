package io.signalbox.http.core;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;

/** Parses {@code application/x-www-form-urlencoded} bodies. */
public final class FormParser {
  private static final int MAX_FIELDS = 100;

  private FormParser() {}

  /** Returns the fields by name. If a name is repeated, the last value wins. */
  public static Map<String, String> parse(String body) {
    Map<String, String> form = new LinkedHashMap<>();
    for (String pair : body.split("&", MAX_FIELDS)) {
      int separator = pair.indexOf('=');
      if (separator > 0) {
        form.put(urlDecode(pair.substring(0, separator)), urlDecode(pair.substring(separator + 1)));
      }
    }
    return form;
  }

  private static String urlDecode(String text) {
    try {
      return URLDecoder.decode(text, StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw ProblemException.malformed(
          "The form is not correctly percent-encoded: " + e.getMessage());
    }
  }
}
