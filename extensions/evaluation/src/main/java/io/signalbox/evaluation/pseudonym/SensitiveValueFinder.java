package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.PiiScanner;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the secrets and personal data of one document. It adds the names of fields, and the forms
 * that values have in URLs and quoted text, to what the guardrails' detectors know. A missed value
 * would be published, so it accepts more false matches than they do.
 */
final class SensitiveValueFinder {
  /** The kind of a name of several words. Each of its words is also found on its own. */
  static final String FULL_NAME = "full-name";

  private static final Set<String> DETECTORS = Set.of("secret", "personal", "name");
  private static final Pattern USER = Pattern.compile("user:[\\w.@+|-]{1,128}");
  private static final Pattern WORD_BREAK = Pattern.compile("(?<=[a-z])(?=[A-Z])|[_-]");
  private static final Pattern NAME_WORD = Pattern.compile("\\p{Lu}[\\p{L}'’-]+");
  private static final Pattern ANY_WORD = Pattern.compile("\\p{L}[\\p{L}'’-]+");
  private static final Pattern POSSESSIVE = Pattern.compile("['’]s?$");
  private static final Pattern BINARY =
      Pattern.compile("(data:[\\w/+.;=-]{0,100},)?[A-Za-z0-9+/_=-]{4096,}+");
  private static final Pattern BASE64 = Pattern.compile("(?<![\\w+/-])[\\w+/-]{24,}+");
  private static final Pattern ESCAPE =
      Pattern.compile("\\\\[nrt\"']|\\\\u[0-9a-fA-F]{4}|(?:%[0-9a-fA-F]{2})++");
  private static final Pattern NEXT_PARAMETER = Pattern.compile("&[\\w.-]+=.*");

  /** These characters are allowed in an email address, but they nearly always surround one. */
  private static final Pattern AROUND_EMAIL = Pattern.compile("[/?&=|{}*`#]");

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

  private static final List<String> PAIR_NAMES = List.of("name", "Name", "key", "Key");
  private static final List<String> PAIR_VALUES = List.of("value", "Value");
  private static final Pattern PAIR_VALUE = Pattern.compile("[ =]|\\d\\D*+\\d");
  private static final Set<String> NAME_PARTS =
      Set.of("first", "middle", "last", "given", "family", "full");
  private static final int MAX_FIELD_LENGTH = 64;
  private static final int MAX_NESTING = 4;

  private final Map<String, String> kindsByValue = new LinkedHashMap<>();
  private final Set<String> scanned = new HashSet<>();
  private final Set<String> keep;
  private boolean hasBinaryData;

  SensitiveValueFinder(Set<String> keep) {
    this.keep = keep;
  }

  /** Returns the kind of each value that was found. */
  Map<String, String> values() {
    return kindsByValue;
  }

  /** Returns whether the document has encoded data that may hold further values. */
  boolean hasBinaryData() {
    return hasBinaryData;
  }

  void find(JsonNode node, String field, int nesting) {
    if (node.isObject()) {
      boolean namesField = findInPair(first(node, PAIR_NAMES), first(node, PAIR_VALUES), nesting);
      boolean namesNoPerson = namesField || TOOL_FIELDS.stream().anyMatch(node::has);
      node.forEachEntry(
          (name, value) -> {
            scan(name, "");
            boolean isImpersonal = namesNoPerson && name.equalsIgnoreCase("name");
            find(value, isImpersonal ? "" : qualify(field, name), nesting);
          });
    } else if (node.isArray()) {
      // A list of two field names, such as a schema's "required", has no digits or spaces.
      if (node.size() == 2 && PAIR_VALUE.matcher(node.get(1).asText()).find()) {
        findInPair(node.get(0), node.get(1), nesting);
      }
      node.forEach(it -> find(it, field, nesting));
    } else if (node.isTextual()) {
      parseNested(node.textValue(), nesting)
          .ifPresentOrElse(it -> find(it, field, nesting + 1), () -> scan(node.textValue(), field));
    } else if (node.isIntegralNumber()
        && SensitiveCues.NUMBER_FIELD.matcher(labelOf(field)).matches()) {
      scan(node.asText(), field);
    }
  }

  /**
   * Headers and environment variables are often lists of names and values. Returns whether the name
   * marks its value as sensitive.
   */
  private boolean findInPair(JsonNode name, JsonNode value, int nesting) {
    if (!name.isTextual() || !value.isValueNode() || name.textValue().length() > MAX_FIELD_LENGTH) {
      return false;
    }
    // JSON in the value is searched once, as the value of its own field.
    if (parseNested(value.asText(), nesting).isEmpty()) {
      find(value, name.textValue(), nesting);
    }
    String label = labelOf(name.textValue());
    return SensitiveCues.findKind(label, value.asText()).isPresent()
        || SensitiveCues.CREDENTIAL_HEADER.matcher(label).matches();
  }

  /** In {@code name.first} and {@code password.value}, the outer field says what the value is. */
  private static String qualify(String outer, String inner) {
    if (PAIR_VALUES.contains(inner) && !outer.isEmpty()) {
      return outer;
    }
    return NAME_PARTS.contains(inner) && SensitiveCues.NAME_FIELD.matcher(labelOf(outer)).matches()
        ? inner + " name"
        : inner;
  }

  private static JsonNode first(JsonNode object, List<String> fields) {
    return object.path(fields.stream().filter(object::has).findFirst().orElse(""));
  }

  private static String labelOf(String field) {
    return WORD_BREAK.matcher(field).replaceAll(" ");
  }

  /** The name of the field is put before the text, because it often says what the value is. */
  private void scan(String text, String field) {
    String label = labelOf(field);
    String prefix =
        label.isEmpty()
            ? ""
            : (SensitiveCues.NAME_FIELD.matcher(label).matches() ? "name" : label) + ": ";
    if (!scanned.add(label + ": " + text)) {
      return;
    }
    if (BINARY.matcher(text).matches()) {
      hasBinaryData = true;
      return;
    }
    hasBinaryData =
        hasBinaryData
            || text.contains(";base64,")
            || BASE64.matcher(text).results().anyMatch(it -> hidesValue(it.group()));
    if (USER.matcher(text).matches()) {
      add("user", text);
    }
    boolean isPersonField = SensitiveCues.PERSON_FIELD.matcher(label).matches();
    if (isPersonField && text.length() <= 100 && !keep.contains(text)) {
      addName(text, ANY_WORD);
    }
    SensitiveCues.findKind(label, text).ifPresent(it -> add(it, text));
    scanText(prefix + text, prefix.length());
  }

  private void scanText(String text, int from) {
    List<DetectorMatch> matches = PiiScanner.find(text, DETECTORS, "");
    StringBuilder rest = new StringBuilder(text);
    for (DetectorMatch it : matches) {
      if (it.kind().equals("secret") && it.start() >= from) {
        String value = text.substring(it.start(), it.end());
        boolean isNamedSecret = it.rule().equals("named-secret");
        value = isNamedSecret ? NEXT_PARAMETER.matcher(value).replaceFirst("") : value;
        add("secret", value);
        rest.replace(it.start(), it.start() + value.length(), " ".repeat(value.length()));
      }
    }
    SensitiveCues.findSecrets(rest).forEach(it -> add("secret", it));
    String plain =
        ESCAPE.matcher(rest).replaceAll(it -> Matcher.quoteReplacement(unescape(it.group())));
    for (DetectorMatch it :
        plain.equals(text) ? matches : PiiScanner.find(plain, Set.of("personal", "name"), "")) {
      String value = plain.substring(it.start(), it.end());
      if (it.start() >= from && !keep.contains(value)) {
        switch (it.kind()) {
          case "name" -> addDetectedName(plain, it.start(), it.end());
          case "email", "secret" -> {}
          default -> add(it.kind(), value);
        }
      }
    }
    String separated = AROUND_EMAIL.matcher(plain).replaceAll(" ");
    PiiScanner.find(separated, Set.of("email"), "")
        .forEach(it -> add("email", plain.substring(it.start(), it.end())));
    SensitiveCues.STREET.matcher(plain).results().forEach(it -> add("address", it.group()));
    SensitiveCues.QUOTED_FIELD
        .matcher(plain)
        .results()
        // In a prompt, a single word after "name" is usually the name of a tool.
        .filter(it -> !it.group(1).equals("name") || it.group(2).contains(" "))
        .forEach(it -> scan(it.group(2), it.group(1)));
  }

  private static String unescape(String escape) {
    if (escape.startsWith("%")) {
      return URLDecoder.decode(escape, StandardCharsets.UTF_8);
    }
    return switch (escape.charAt(1)) {
      case 'u' -> Character.toString(Integer.parseInt(escape.substring(2), 16));
      case '"', '\'' -> escape.substring(1);
      default -> "\n";
    };
  }

  /**
   * Returns whether the text is long, or is the Base64 form of a text in which a detector finds
   * something.
   */
  private static boolean hidesValue(String encoded) {
    if (BINARY.matcher(encoded).matches()) {
      return true;
    }
    String whole =
        encoded.substring(0, encoded.length() / 4 * 4).replace('-', '+').replace('_', '/');
    String decoded = new String(Base64.getDecoder().decode(whole), StandardCharsets.UTF_8);
    return decoded.chars().filter(it -> it == 0xfffd).count() <= 1
        && !PiiScanner.find(decoded, DETECTORS, "").isEmpty();
  }

  /** The detector reads on into the next sentence, whose first words may introduce another name. */
  private void addDetectedName(String text, int start, int end) {
    Matcher stop = SensitiveCues.SENTENCE_END.matcher(text).region(start, end);
    if (!stop.find()) {
      addName(text.substring(start, end), NAME_WORD);
      return;
    }
    if (!keep.contains(text.substring(start, stop.start()))) {
      addName(text.substring(start, stop.start()), NAME_WORD);
    }
    String next = text.substring(stop.end(), Math.min(text.length(), end + 200));
    PiiScanner.find(next, Set.of("name"), "").stream()
        .findFirst()
        .filter(it -> it.start() < 100)
        .ifPresent(it -> addDetectedName(next, it.start(), it.end()));
  }

  private void addName(String name, Pattern word) {
    List<String> words =
        word.matcher(name)
            .results()
            .map(it -> POSSESSIVE.matcher(it.group()).replaceFirst(""))
            .filter(it -> it.length() > 1 && !SensitiveCues.isCommonWord(it) && !keep.contains(it))
            .toList();
    words.forEach(it -> add("name", it));
    if (words.size() > 1) {
      add(FULL_NAME, String.join(" ", words));
    }
  }

  private void add(String kind, String value) {
    if (!value.isBlank() && !keep.contains(value)) {
      kindsByValue.putIfAbsent(value, kind);
    }
  }

  /**
   * Reads JSON that is the value of a text, as the arguments of a model's tool call are. Returns
   * nothing if the text is no JSON object or array, or lies within too many other texts.
   */
  static Optional<JsonNode> parseNested(String text, int nesting) {
    String start = text.stripLeading();
    if (nesting >= MAX_NESTING || !(start.startsWith("{") || start.startsWith("["))) {
      return Optional.empty();
    }
    return UntrustedJson.parseStrictly(text);
  }
}
