package io.signalbox.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes user-supplied names for use in URL paths. */
final class Names {
  private Names() {}

  /** Encodes the name as one path segment. */
  static String segment(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
