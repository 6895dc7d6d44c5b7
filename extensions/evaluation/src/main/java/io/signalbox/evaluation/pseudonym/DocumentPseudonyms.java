package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
 * Pseudonymises documents in two passes. The first finds values. The second replaces them
 * everywhere, also where no detector would have recognised them, so that the input, the requests,
 * the replies and the tool calls of a recording still agree.
 */
final class DocumentPseudonyms implements Pseudonymizer.Replacer {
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

  private static final Pattern SECRET_MARKER = Pattern.compile("__secret\\.[\\w.-]{1,200}?__");
  private static final String STORED_SECRET = "stored-secret";

  /** The review shows the first characters of a secret that has at least this many. */
  private static final int LONG_SECRET_LENGTH = 16;

  private final UnaryOperator<JsonNode> maskSecrets;
  private final PseudonymFormats formats;
  private final WordReplacer replacer = new WordReplacer();
  private final List<Pseudonymizer.Replacement> replacements = new ArrayList<>();

  DocumentPseudonyms(
      Map<String, String> values, Pseudonymizer.Rules rules, UnaryOperator<JsonNode> maskSecrets) {
    this.maskSecrets = maskSecrets;
    this.formats = new PseudonymFormats(rules.key());
    rules.keep().forEach(it -> replacer.add(it, it, false));
    Map<String, String> found = new TreeMap<>(values);
    found.keySet().removeAll(rules.keep());
    found.forEach(this::add);
    new TreeSet<>(rules.replace()).forEach(it -> add(it, "custom"));
  }

  static Pseudonymizer.Findings find(
      JsonNode document, Pseudonymizer.Rules rules, UnaryOperator<JsonNode> maskSecrets) {
    JsonNode joined = SplitTexts.join(document, _ -> true);
    JsonNode masked = maskSecrets.apply(joined);
    SensitiveValueFinder finder = new SensitiveValueFinder(rules.keep());
    finder.find(masked, "", 0);
    Map<String, String> values = new HashMap<>(finder.values());
    NamedFieldFinder named = new NamedFieldFinder(rules.fields());
    named.find(masked, "", 0);
    named.values().forEach(it -> values.putIfAbsent(it, "custom"));
    if (!masked.equals(joined)) {
      SECRET_MARKER
          .matcher(masked.toString())
          .results()
          .forEach(it -> values.put(it.group(), STORED_SECRET));
    }
    return new Pseudonymizer.Findings(values, named.fields(), finder.hasBinaryData());
  }

  @Override
  public JsonNode apply(JsonNode document) {
    JsonNode joined = SplitTexts.join(document, this::hasValue);
    JsonNode replaced = replace(maskSecrets.apply(joined), "", 0);
    SplitTexts.removeTokens(joined, replaced);
    return replaced;
  }

  private boolean hasValue(String text) {
    JsonNode node = TextNode.valueOf(text);
    return !replace(maskSecrets.apply(node), "", 0).equals(node);
  }

  @Override
  public List<Pseudonymizer.Replacement> replacements() {
    return replacements.stream()
        .distinct()
        .sorted(Comparator.comparing(Pseudonymizer.Replacement::kind))
        .toList();
  }

  private static String shown(String value, String kind) {
    return kind.equals("secret")
        ? value.substring(0, value.length() < LONG_SECRET_LENGTH ? 0 : 4) + "..."
        : value;
  }

  private void add(String value, String kind) {
    if (kind.equals(STORED_SECRET)) {
      replacements.add(new Pseudonymizer.Replacement("secret", "...", value));
      return;
    }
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
    replacements.add(new Pseudonymizer.Replacement(kind, shown(value, kind), pseudonym));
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
    if (node.isNumber() && !COUNTER_FIELDS.contains(field)) {
      String digits = replacer.replaceIn(node.asText());
      return digits.equals(node.asText()) ? node : toNumber(digits);
    }
    return !node.isTextual()
            || (KEYWORD_FIELDS.contains(field) && KEYWORD.matcher(node.textValue()).matches())
        ? node
        : TextNode.valueOf(replaceText(node.textValue(), nesting));
  }

  private static JsonNode toNumber(String text) {
    if (text.matches("-?\\d+")) {
      return Json.tree(new BigInteger(text));
    }
    return text.matches("-?\\d+\\.\\d+") ? Json.tree(Double.valueOf(text)) : TextNode.valueOf(text);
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
