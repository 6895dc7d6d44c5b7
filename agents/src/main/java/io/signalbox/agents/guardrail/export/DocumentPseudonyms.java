package io.signalbox.agents.guardrail.export;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.suite.Pseudonymizer;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pseudonymises one document in two passes. The first finds values. The second replaces them
 * everywhere, also where no detector would have recognised them, so that the input, the requests,
 * the replies and the tool calls of a recording still agree.
 */
final class DocumentPseudonyms {
  /** A replay needs these fields as they are, even if a password or a name happens to equal one. */
  private static final Set<String> KEYWORD_FIELDS =
      Set.of(
          "role",
          "type",
          "kind",
          "api",
          "model",
          "risk",
          "decision",
          "finish_reason",
          "stop_reason");

  private static final Set<String> COUNTER_FIELDS =
      Set.of("version", "base", "shared", "askedBy", "index", "latencyMs", "durationMs");
  private static final Pattern KEYWORD = Pattern.compile("[a-z][\\w./:-]*");
  private static final Pattern PLAIN_KEY = Pattern.compile("[a-z_]+");
  private static final Pattern SEPARATOR = Pattern.compile("[ ().+-]");

  private final Pseudonymizer.Rules rules;
  private final PseudonymFormats formats;
  private final WordReplacer replacer = new WordReplacer();

  DocumentPseudonyms(Pseudonymizer.Rules rules) {
    this.rules = rules;
    this.formats = new PseudonymFormats(rules.key());
  }

  Pseudonymizer.Result apply(JsonNode document) {
    SensitiveValueFinder finder = new SensitiveValueFinder(rules.keep());
    finder.find(document, "", 0);
    rules.keep().forEach(it -> replacer.add(it, it, false));
    new TreeMap<>(rules.known()).forEach(this::add);
    finder.values().forEach(this::add);
    new TreeSet<>(rules.replace()).forEach(it -> add(it, "custom"));
    Map<String, Integer> counts = new TreeMap<>();
    finder.values().values().forEach(it -> counts.merge(it, 1, Integer::sum));
    counts.remove(SensitiveValueFinder.FULL_NAME);
    return new Pseudonymizer.Result(
        replace(document, "", 0), finder.values(), counts, finder.hasBinaryData());
  }

  private void add(String value, String kind) {
    String pseudonym = formats.of(kind, value);
    if (kind.equals(SensitiveValueFinder.FULL_NAME)) {
      // In lower case a single word is often no name, but the whole name still is one.
      for (String joint : List.of(" ", ".", "_", "-")) {
        replacer.add(
            value.toLowerCase(Locale.ROOT).replace(" ", joint),
            pseudonym.toLowerCase(Locale.ROOT).replace(" ", joint),
            false);
      }
      return;
    }
    addSpellings(value, pseudonym, !kind.equals("name") && !kind.equals("secret"));
    if (kind.equals("name") && value.length() > 2) {
      String capitalized =
          Character.toUpperCase(value.charAt(0)) + value.substring(1).toLowerCase(Locale.ROOT);
      Stream.of(capitalized, value.toUpperCase(Locale.ROOT))
          .forEach(it -> addSpellings(it, formats.of(kind, it), false));
    }
    if (Set.of("phone", "card", "iban", "national-id").contains(kind)) {
      replacer.add(
          SEPARATOR.matcher(value).replaceAll(""),
          SEPARATOR.matcher(pseudonym).replaceAll(""),
          true);
    }
  }

  /** Adds a value as it is written in plain text, in a URL, and in a JSON string. */
  private void addSpellings(String value, String pseudonym, boolean ignoresCase) {
    List<UnaryOperator<String>> spellings =
        List.of(
            it -> it,
            it -> URLEncoder.encode(it, StandardCharsets.UTF_8),
            it -> URLEncoder.encode(it, StandardCharsets.UTF_8).replace("+", "%20"),
            DocumentPseudonyms::quote,
            it ->
                quote(it)
                    .chars()
                    .mapToObj(c -> c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c))
                    .collect(Collectors.joining()));
    spellings.forEach(it -> replacer.add(it.apply(value), it.apply(pseudonym), ignoresCase));
  }

  private static String quote(String text) {
    return new String(JsonStringEncoder.getInstance().quoteAsString(text));
  }

  private JsonNode replace(JsonNode node, String field, int nesting) {
    if (node.isObject()) {
      ObjectNode copy = Json.object();
      node.forEachEntry((name, value) -> copy.set(replaceKey(name), replace(value, name, nesting)));
      return copy;
    }
    if (node.isArray()) {
      return Json.MAPPER
          .createArrayNode()
          .addAll(node.valueStream().map(it -> replace(it, "", nesting)).toList());
    }
    if (node.isIntegralNumber() && !COUNTER_FIELDS.contains(field)) {
      String digits = replacer.replaceIn(node.asText());
      return digits.equals(node.asText())
          ? node
          : digits.matches("-?\\d+") ? Json.tree(new BigInteger(digits)) : TextNode.valueOf(digits);
    }
    return !node.isTextual()
            || (KEYWORD_FIELDS.contains(field) && KEYWORD.matcher(node.textValue()).matches())
        ? node
        : TextNode.valueOf(replaceText(node.textValue(), nesting));
  }

  /**
   * A name that the caller asks to replace in any case must not rename a field such as {@code
   * role}.
   */
  private String replaceKey(String name) {
    return PLAIN_KEY.matcher(name).matches() ? name : replacer.replaceIn(name);
  }

  /** JSON inside a text keeps its spacing, unless an escape sequence hides a value in it. */
  private String replaceText(String text, int nesting) {
    String replaced = replacer.replaceIn(text);
    return NestedJson.parse(text, nesting)
        .map(it -> replace(it, "", nesting + 1))
        .filter(
            it ->
                NestedJson.parse(replaced, nesting)
                    .filter(plain -> JsonDigest.of(plain).equals(JsonDigest.of(it)))
                    .isEmpty())
        .map(JsonNode::toString)
        .orElse(replaced);
  }
}
