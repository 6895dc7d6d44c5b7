package io.signalbox.cli;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** An immutable URL query string that is built one parameter at a time. */
record QueryString(String text) {
  static QueryString empty() {
    return new QueryString("");
  }

  QueryString with(String name, Optional<String> value) {
    if (value.isEmpty()) {
      return this;
    }
    String pair = name + "=" + URLEncoder.encode(value.get(), StandardCharsets.UTF_8);
    return new QueryString(text.isEmpty() ? "?" + pair : text + "&" + pair);
  }
}
