package io.signalbox.http.core;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Rejects JSON strings with characters that cannot be stored: NUL, which the database does not
 * accept, and unpaired surrogates, which UTF-8 cannot encode. They are rejected on arrival, before
 * anything is stored.
 */
public final class JsonTextValidator {
  private static final int MAX_ERRORS = 20;
  private static final Pattern SUSPICIOUS_ESCAPE = Pattern.compile("\\\\u(0000|[dD][89a-fA-F])");

  private JsonTextValidator() {}

  public static JsonNode validate(String source, JsonNode body) {
    if (SUSPICIOUS_ESCAPE.matcher(source).find()) {
      List<ValidationError> errors = new ArrayList<>();
      walk(body, new ArrayList<>(), errors);
      if (!errors.isEmpty()) {
        ValidationError first = errors.getFirst();
        throw ProblemException.invalid(first.pointer() + " " + first.message(), errors);
      }
    }
    return body;
  }

  /** Builds a pointer only for an error, because long names would be copied for every value. */
  private static void walk(JsonNode node, List<Object> path, List<ValidationError> errors) {
    if (node.isTextual() && !isStorable(node.textValue())) {
      addError(path, "contains a NUL or half of a surrogate pair", errors);
    }
    for (int i = 0; node.isArray() && i < node.size(); i++) {
      path.add(i);
      walk(node.get(i), path, errors);
      path.removeLast();
    }
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      if (isStorable(field.getKey())) {
        path.add(field.getKey());
        walk(field.getValue(), path, errors);
        path.removeLast();
      } else {
        addError(path, "has a name with a NUL or half of a surrogate pair", errors);
      }
    }
  }

  private static void addError(List<Object> path, String message, List<ValidationError> errors) {
    if (errors.size() < MAX_ERRORS) {
      StringBuilder pointer = new StringBuilder();
      path.forEach(
          it -> pointer.append('/').append(it.toString().replace("~", "~0").replace("/", "~1")));
      errors.add(new ValidationError(pointer.toString(), message));
    }
  }

  /** Returns whether the text can be stored and encoded. */
  static boolean isStorable(String text) {
    return text.codePoints().noneMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE);
  }
}
