package io.signalbox.agents.guardrail.export;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guardrail.pii.DetectorMatch;
import io.signalbox.agents.guardrail.pii.PiiScanner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.suite.Pseudonymizer;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Pseudonymises one document in two passes. The first finds values with the guardrails' detectors.
 * The second replaces them everywhere, also where no detector would have recognised them, so that
 * the input, the requests, the replies and the tool calls of a recording still agree.
 */
final class DocumentPseudonyms {
  private static final Set<String> DETECTORS = Set.of("secret", "personal", "name");
  private static final Pattern USER = Pattern.compile("user:[\\w.@+|-]{1,128}");
  private static final Pattern NAME_FIELD =
      Pattern.compile(
          "(?i)((first|last|given|family|full|sur|customer|contact|patient|holder|recipient|sender) ?name|name|customer)");
  private static final Pattern NAME_WORD = Pattern.compile("\\p{Lu}[\\p{L}'’-]+");
  private static final Pattern NUMBER_FIELD =
      Pattern.compile("(?i).*(phone|mobile|tel|fax|card|ssn|social|national|tax).*");
  private static final Pattern BINARY =
      Pattern.compile("(data:[\\w/+.;=-]{0,100},)?[A-Za-z0-9+/_=-]{4096,}+");

  /** An object with one of these fields has the name of a tool or a check, not that of a person. */
  private static final List<String> TOOL_FIELDS =
      List.of(
          "parameters",
          "input_schema",
          "inputSchema",
          "arguments",
          "input",
          "args",
          "response",
          "tool_call_id",
          "tool",
          "expression",
          "criteria",
          "dollars",
          "turns");

  private static final int MAX_NESTING = 4;

  private final Pseudonymizer.Rules rules;
  private final PseudonymFormats formats;
  private final WordReplacer replacer = new WordReplacer();
  private final Map<String, String> kindsByValue = new HashMap<>();
  private final Set<String> scanned = new HashSet<>();
  private boolean hasBinaryData;

  DocumentPseudonyms(Pseudonymizer.Rules rules) {
    this.rules = rules;
    this.formats = new PseudonymFormats(rules.key());
  }

  Pseudonymizer.Result apply(JsonNode document) {
    rules.keep().forEach(it -> replacer.add(it, it, false));
    find(document, "", 0);
    rules.replace().forEach(it -> replacer.add(it, formats.of("custom", it), true));
    Map<String, Integer> counts = new TreeMap<>();
    kindsByValue.values().forEach(it -> counts.merge(it, 1, Integer::sum));
    return new Pseudonymizer.Result(replace(document, 0), counts, hasBinaryData);
  }

  private void find(JsonNode node, String field, int nesting) {
    if (node.isObject()) {
      boolean namesTool = TOOL_FIELDS.stream().anyMatch(node::has);
      node.forEachEntry(
          (name, value) -> {
            scan(name, "");
            find(value, namesTool && name.equals("name") ? "" : name, nesting);
          });
    } else if (node.isArray()) {
      node.forEach(it -> find(it, field, nesting));
    } else if (node.isTextual()) {
      parseNested(node.textValue(), nesting)
          .ifPresentOrElse(it -> find(it, field, nesting + 1), () -> scan(node.textValue(), field));
    } else if (node.isIntegralNumber() && NUMBER_FIELD.matcher(field).matches()) {
      scan(node.asText(), field);
    }
  }

  /** The name of the field is put before the text, because it often says what the value is. */
  private void scan(String text, String field) {
    String label = field.replaceAll("(?<=[a-z])(?=[A-Z])|[_-]", " ");
    String prefix =
        label.isEmpty() ? "" : (NAME_FIELD.matcher(label).matches() ? "name" : label) + ": ";
    String labelled = prefix + text;
    if (!scanned.add(labelled)) {
      return;
    }
    if (BINARY.matcher(text).matches()) {
      hasBinaryData = true;
      return;
    }
    if (USER.matcher(text).matches()) {
      add("user", text);
    }
    for (DetectorMatch match : PiiScanner.find(labelled, DETECTORS, "")) {
      String value = labelled.substring(match.start(), match.end());
      if (match.start() < prefix.length() || rules.keep().contains(value)) {
        continue;
      }
      if (match.kind().equals("name")) {
        NAME_WORD.matcher(value).results().forEach(it -> add("name", it.group()));
      } else {
        add(match.kind(), value);
      }
    }
  }

  private void add(String kind, String value) {
    if (rules.keep().contains(value) || kindsByValue.putIfAbsent(value, kind) != null) {
      return;
    }
    String pseudonym = formats.of(kind, value);
    boolean ignoresCase = !kind.equals("name") && !kind.equals("secret");
    replacer.add(value, pseudonym, ignoresCase);
    replacer.add(
        URLEncoder.encode(value, StandardCharsets.UTF_8),
        URLEncoder.encode(pseudonym, StandardCharsets.UTF_8),
        ignoresCase);
    replacer.add(quote(value), quote(pseudonym), ignoresCase);
    if (Set.of("phone", "card", "iban", "national-id").contains(kind)) {
      replacer.add(value.replaceAll("[ ().+-]", ""), pseudonym.replaceAll("[ ().+-]", ""), true);
    }
  }

  private static String quote(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  private JsonNode replace(JsonNode node, int nesting) {
    if (node.isObject()) {
      ObjectNode copy = Json.object();
      node.forEachEntry((name, value) -> copy.set(replaceKey(name), replace(value, nesting)));
      return copy;
    }
    if (node.isArray()) {
      return Json.MAPPER
          .createArrayNode()
          .addAll(node.valueStream().map(it -> replace(it, nesting)).toList());
    }
    if (node.isIntegralNumber()) {
      String digits = replacer.replaceIn(node.asText());
      return digits.equals(node.asText())
          ? node
          : digits.matches("\\d+") ? Json.tree(new BigInteger(digits)) : TextNode.valueOf(digits);
    }
    return node.isTextual() ? TextNode.valueOf(replaceText(node.textValue(), nesting)) : node;
  }

  /**
   * A name that the caller asks to replace in any case must not rename a field such as {@code
   * role}.
   */
  private String replaceKey(String name) {
    return name.matches("[a-z_]+") ? name : replacer.replaceIn(name);
  }

  /** JSON inside a text keeps its spacing, unless an escape sequence hides a value in it. */
  private String replaceText(String text, int nesting) {
    String replaced = replacer.replaceIn(text);
    return parseNested(text, nesting)
        .map(it -> replace(it, nesting + 1))
        .filter(
            it ->
                parseNested(replaced, nesting)
                    .filter(plain -> JsonDigest.of(plain).equals(JsonDigest.of(it)))
                    .isEmpty())
        .map(JsonNode::toString)
        .orElse(replaced);
  }

  private static Optional<JsonNode> parseNested(String text, int nesting) {
    String start = text.stripLeading();
    if (nesting >= MAX_NESTING || !(start.startsWith("{") || start.startsWith("["))) {
      return Optional.empty();
    }
    try {
      return Optional.of(UntrustedJson.STRICT_READER.readTree(text));
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }
}
