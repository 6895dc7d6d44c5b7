package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Rejects JSON strings with characters that cannot be stored: NUL, which the database does not
 * accept, and unpaired surrogates, which UTF-8 cannot encode. They are rejected on arrival, before
 * anything is stored.
 */
final class JsonTextValidator {
  private static final Pattern SUSPICIOUS_ESCAPE = Pattern.compile("\\\\u(0000|[dD][89a-fA-F])");

  private JsonTextValidator() {}

  static JsonNode validate(String source, JsonNode body) {
    if (SUSPICIOUS_ESCAPE.matcher(source).find()) {
      List<ValidationError> errors = new ArrayList<>();
      walk(body, "", errors);
      if (!errors.isEmpty()) {
        ValidationError first = errors.getFirst();
        throw ProblemException.invalid(first.pointer() + " " + first.message(), errors);
      }
    }
    return body;
  }

  private static void walk(JsonNode node, String pointer, List<ValidationError> errors) {
    if (node.isTextual() && !isStorable(node.textValue())) {
      errors.add(new ValidationError(pointer, "contains a NUL or half of a surrogate pair"));
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      walk(node.get(i), pointer + "/" + i, errors);
    }
    node.properties()
        .forEach(
            e -> {
              if (!isStorable(e.getKey())) {
                errors.add(
                    new ValidationError(
                        pointer, "has a name with a NUL or half of a surrogate pair"));
              } else {
                walk(
                    e.getValue(),
                    pointer + "/" + e.getKey().replace("~", "~0").replace("/", "~1"),
                    errors);
              }
            });
  }

  /** Returns whether the text can be stored and encoded. */
  static boolean isStorable(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == 0 || Character.isLowSurrogate(c)) {
        return false;
      }
      if (Character.isHighSurrogate(c)) {
        i++;
        if (i == text.length() || !Character.isLowSurrogate(text.charAt(i))) {
          return false;
        }
      }
    }
    return true;
  }
}
