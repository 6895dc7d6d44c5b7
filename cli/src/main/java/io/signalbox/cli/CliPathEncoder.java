package io.signalbox.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Encodes user-supplied names for use in URL paths. */
public final class CliPathEncoder {
  private CliPathEncoder() {}

  /** Encodes the name as one path segment. */
  public static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
