package io.signalbox.agents.tool.http;

import io.signalbox.agents.tool.support.CallException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;

/** Encodes values as URL path segments, so that a value cannot cause path traversal. */
public final class PathSegments {
  private PathSegments() {}

  /** Joins the values into a path. For example, "a" and "b c" become {@code /a/b%20c}. */
  public static String path(Object... values) throws CallException {
    var segments = new ArrayList<String>();
    for (var value : values) {
      segments.add(encode(value.toString()));
    }
    return "/" + String.join("/", segments);
  }

  /** Encodes one value as a segment. */
  public static String encode(String value) throws CallException {
    if (value.isEmpty() || value.equals(".") || value.equals("..")) {
      throw CallException.invalid("The value '" + value + "' cannot be part of an address.");
    }
    return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
