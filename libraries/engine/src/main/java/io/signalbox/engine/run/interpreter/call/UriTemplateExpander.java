package io.signalbox.engine.run.interpreter.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.ExpressionException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands {@code {name}} from top-level properties (RFC 6570 level 1, as the DSL restricts it). A
 * missing value expands to nothing, and a non-scalar value is an error.
 */
final class UriTemplateExpander {
  private static final Pattern NAME = Pattern.compile("\\{([A-Za-z0-9_.-]+)}");
  private static final String UNRESERVED = "-._~";

  private static final int MAX_SUBSTITUTED_CHARACTERS = 1 << 20;

  /**
   * Expands the template.
   *
   * @throws ExpressionException if the values are too long, or one is not a scalar or would
   *     traverse to another path
   */
  static String expand(String template, JsonNode values) {
    Matcher names = NAME.matcher(template);
    StringBuilder uri = new StringBuilder();
    long substituted = 0;
    while (names.find()) {
      JsonNode value = values.path(names.group(1));
      if (value.isContainerNode()) {
        throw new ExpressionException(
            template, "{" + names.group(1) + "} must be a text, number, boolean or null");
      }
      String text = value.isNull() || value.isMissingNode() ? "" : value.asText();
      if (text.equals(".") || text.equals("..")) {
        throw new ExpressionException(
            template, "{" + names.group(1) + "} cannot be '" + text + "'");
      }
      substituted += text.length();
      if (substituted > MAX_SUBSTITUTED_CHARACTERS) {
        throw new ExpressionException(
            template,
            "the values have more than %s characters; send large values in the body"
                .formatted(MAX_SUBSTITUTED_CHARACTERS));
      }
      names.appendReplacement(uri, Matcher.quoteReplacement(encode(text)));
    }
    return names.appendTail(uri).toString();
  }

  private static String encode(String text) {
    StringBuilder out = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean plain = c < 128 && (Character.isLetterOrDigit(c) || UNRESERVED.indexOf(c) >= 0);
      out.append(plain ? String.valueOf(c) : String.format("%%%02X", (int) c));
    }
    return out.toString();
  }
}
