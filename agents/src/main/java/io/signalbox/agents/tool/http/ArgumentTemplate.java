package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.schema.ExpansionBudget;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Fills {@code {name}} placeholders from a call's arguments. A value cannot change the structure
 * around it: it is percent-encoded in an address, and in JSON it keeps its type if the placeholder
 * is the whole string.
 */
final class ArgumentTemplate {
  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([A-Za-z_][A-Za-z0-9_-]*)}");

  private final ExpansionBudget budget = new ExpansionBudget("The tool's request", 64);
  private final JsonNode arguments;
  private final Set<String> used = new HashSet<>();

  ArgumentTemplate(JsonNode arguments) {
    this.arguments = arguments;
  }

  /** Returns whether a template has used the argument. */
  boolean isUsed(String name) {
    return used.contains(name);
  }

  String fillAddress(String template) throws CallException {
    try {
      return fillAddress(template, new ExpansionBudget("The tool's address", 1));
    } catch (RefusalException e) {
      throw CallException.invalid(e.refusal().detail());
    }
  }

  private String fillAddress(String template, ExpansionBudget addressBudget) throws CallException {
    for (var placeholder : PLACEHOLDER.matcher(template).results().toList()) {
      var value = value(placeholder);
      if (!value.isValueNode() || value.isNull() || value.isMissingNode()) {
        throw CallException.invalid("/" + placeholder.group(1) + ": needed in the address");
      }
    }
    var filled = new StringBuilder();
    int copiedTo = 0;
    for (var placeholder : PLACEHOLDER.matcher(template).results().toList()) {
      filled
          .append(template, copiedTo, placeholder.start())
          .append(PathSegments.encode(addressBudget.charged(value(placeholder).asText())));
      copiedTo = placeholder.end();
    }
    return filled.append(template.substring(copiedTo)).toString();
  }

  /**
   * Fills a JSON template. A member that consists of one placeholder is omitted if its argument is
   * missing.
   */
  JsonNode fill(JsonNode template) throws CallException {
    try {
      return fillNode(template);
    } catch (RefusalException e) {
      throw CallException.invalid(e.refusal().detail());
    }
  }

  private JsonNode fillNode(JsonNode template) {
    if (template.isTextual()) {
      return fillText(template.asText());
    }
    if (template.isObject()) {
      var filled = JsonNodeFactory.instance.objectNode();
      template
          .properties()
          .forEach(
              member -> {
                var value = fillNode(member.getValue());
                if (!value.isMissingNode()) {
                  filled.set(member.getKey(), value);
                }
              });
      return filled;
    }
    if (template.isArray()) {
      var filled = JsonNodeFactory.instance.arrayNode();
      template.forEach(
          member -> {
            var value = fillNode(member);
            if (!value.isMissingNode()) {
              filled.add(value);
            }
          });
      return filled;
    }
    return template;
  }

  private JsonNode fillText(String template) {
    var matcher = PLACEHOLDER.matcher(template);
    if (matcher.matches()) {
      return budget.charged(value(matcher.toMatchResult()));
    }
    return TextNode.valueOf(
        PLACEHOLDER
            .matcher(template)
            .replaceAll(placeholder -> quoted(budget.charged(value(placeholder).asText()))));
  }

  private static String quoted(String text) {
    return java.util.regex.Matcher.quoteReplacement(text);
  }

  private JsonNode value(MatchResult placeholder) {
    used.add(placeholder.group(1));
    return arguments.has(placeholder.group(1))
        ? arguments.get(placeholder.group(1))
        : MissingNode.getInstance();
  }
}
