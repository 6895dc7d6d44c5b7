package io.signalbox.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** An immutable URL query string that is built one parameter at a time. */
public record QueryString(String text) {
  public static QueryString empty() {
    return new QueryString("");
  }

  public QueryString with(String name, Optional<String> value) {
    if (value.isEmpty()) {
      return this;
    }
    String pair = name + "=" + URLEncoder.encode(value.get(), StandardCharsets.UTF_8);
    return new QueryString(text.isEmpty() ? "?" + pair : text + "&" + pair);
  }
}
