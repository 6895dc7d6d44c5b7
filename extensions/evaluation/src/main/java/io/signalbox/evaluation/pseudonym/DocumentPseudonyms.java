package io.signalbox.evaluation.pseudonym;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.math.BigInteger;
import java.net.URLEncoder;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.function.Predicate;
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
      var markers = SECRET_MARKER.matcher(masked.toString()).results();
      markers.forEach(it -> values.put(it.group(), STORED_SECRET));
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
    Comparator<Pseudonymizer.Replacement> byKind =
        Comparator.comparing(Pseudonymizer.Replacement::kind);
    return replacements.stream().distinct().sorted(byKind).toList();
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
        String joined = pseudonym.toLowerCase(Locale.ROOT).replace(" ", joint);
        replacer.add(value.toLowerCase(Locale.ROOT).replace(" ", joint), joined, false);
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
      String compact = SEPARATOR.matcher(pseudonym).replaceAll("");
      replacer.add(SEPARATOR.matcher(value).replaceAll(""), compact, true);
    }
  }

  /** Adds a value as it is written in plain text, in a URL, and in a JSON string. */
  private void addSpellings(String value, String pseudonym, boolean ignoresCase) {
    IntFunction<String> toAscii = c -> c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c);
    List<UnaryOperator<String>> spellings =
        List.of(
            it -> it,
            it -> URLEncoder.encode(it, StandardCharsets.UTF_8),
            it -> URLEncoder.encode(it, StandardCharsets.UTF_8).replace("+", "%20"),
            DocumentPseudonyms::quote,
            it -> quote(it).chars().mapToObj(toAscii).collect(Collectors.joining()));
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
    var nested = SensitiveValueFinder.parseNested(text, nesting);
    if (nested.isEmpty()) {
      return replaced;
    }
    JsonNode value = replace(nested.get(), "", nesting + 1);
    var plainDigest = SensitiveValueFinder.parseNested(replaced, nesting).map(JsonDigest::of);
    return plainDigest.equals(Optional.of(JsonDigest.of(value))) ? replaced : value.toString();
  }

  /**
   * Finds the values of the fields that a user has named, also in JSON and Python objects within a
   * text. The names {@code customer_no} and {@code customerNo} are the same.
   */
  private static final class NamedFieldFinder {
    /** A single character would be replaced in too many other places. */
    private static final int MIN_LENGTH = 2;

    private static final Pattern NUMBER_FIELD =
        Pattern.compile("(?<![\\w-])([\\w-]{1,40}+)(?:[\"'] ?: ?|=)(\\d{1,30}+(?:\\.\\d{1,30}+)?)");

    private final Set<String> asked;
    private final Set<String> names;
    private final Set<String> matched = new HashSet<>();
    private final Set<String> values = new HashSet<>();

    NamedFieldFinder(Set<String> fields) {
      this.asked = fields;
      this.names = fields.stream().map(NamedFieldFinder::normalize).collect(Collectors.toSet());
    }

    private static String normalize(String field) {
      return CharMatcher.anyOf("_- ").removeFrom(field).toLowerCase(Locale.ROOT);
    }

    Set<String> values() {
      return values;
    }

    /** Returns the named fields that had a value. */
    Set<String> fields() {
      return asked.stream()
          .filter(it -> matched.contains(normalize(it)))
          .collect(Collectors.toSet());
    }

    void find(JsonNode node, String field, int nesting) {
      if (names.isEmpty()) {
        return;
      }
      if (node.isObject()) {
        node.forEachEntry(
            (name, value) -> {
              // A tool's schema describes the field, and has none of its values.
              if (!field.equals("properties") || !value.isObject()) {
                add(name, value);
              }
              find(value, name, nesting);
            });
      } else if (node.isArray()) {
        node.forEach(it -> find(it, "", nesting));
      } else if (node.isTextual()) {
        SensitiveValueFinder.parseNested(node.textValue(), nesting)
            .ifPresentOrElse(it -> find(it, "", nesting + 1), () -> findInText(node.textValue()));
      }
    }

    private void findInText(String text) {
      for (Pattern pattern : new Pattern[] {SensitiveCues.QUOTED_FIELD, NUMBER_FIELD}) {
        pattern.matcher(text).results().forEach(it -> add(it.group(1), it.group(2)));
      }
    }

    private void add(String field, JsonNode value) {
      if (value.isTextual() || value.isNumber()) {
        add(field, value.asText());
      } else if (names.contains(normalize(field))) {
        value.forEach(it -> add(field, it));
      }
    }

    private void add(String field, String value) {
      if (names.contains(normalize(field)) && value.strip().length() >= MIN_LENGTH) {
        matched.add(normalize(field));
        values.add(value.strip());
      }
    }
  }

  /**
   * Replaces many values in one pass over a text. The longest value that starts at a place wins.
   */
  private static final class WordReplacer {
    /** A sorted map needs far less memory than a trie for the values of a whole suite. */
    private final NavigableMap<CharSequence, Spellings> values =
        new TreeMap<>(CharSequence::compare);

    /** The values that are equal in lower case. */
    private static final class Spellings {
      final Map<String, String> exact = new HashMap<>(2);
      Optional<String> inAnyCase = Optional.empty();
    }

    /** Keeps the length, which {@link String#toLowerCase} does not. */
    private static String lower(String text) {
      char[] characters = text.toCharArray();
      for (int i = 0; i < characters.length; i++) {
        characters[i] = Character.toLowerCase(characters[i]);
      }
      return new String(characters);
    }

    void add(String value, String replacement, boolean ignoresCase) {
      Spellings node = values.computeIfAbsent(lower(value), _ -> new Spellings());
      node.exact.putIfAbsent(value, replacement);
      if (ignoresCase && node.inAnyCase.isEmpty()) {
        node.inAnyCase = Optional.of(replacement);
      }
    }

    /** Replaces the values that are not part of a longer word or number. */
    String replaceIn(String text) {
      StringBuilder out = new StringBuilder();
      String lower = lower(text);
      int copied = 0;
      int start = 0;
      while (start < text.length()) {
        int end = start;
        String replacement = "";
        int limit = isBoundary(text, start) || followsEscape(text, start) ? text.length() : start;
        while (limit > start && end == start) {
          CharSequence rest = CharBuffer.wrap(lower, start, limit);
          Map.Entry<CharSequence, Spellings> nearest = values.floorEntry(rest);
          if (nearest == null) {
            break;
          }
          // No value that begins here is longer than what the nearest one has in common with the
          // text.
          limit = start + commonLength(nearest.getKey(), rest);
          if (limit - start == nearest.getKey().length()) {
            Spellings found = nearest.getValue();
            replacement =
                found.exact.getOrDefault(text.substring(start, limit), found.inAnyCase.orElse(""));
            if (!replacement.isEmpty() && isBoundary(text, limit)) {
              end = limit;
            }
            limit--;
          }
        }
        if (end > start) {
          out.append(text, copied, start).append(replacement);
          copied = end;
        }
        start = Math.max(end, start + 1);
      }
      return copied == 0 ? text : out.append(text, copied, text.length()).toString();
    }

    private static int commonLength(CharSequence one, CharSequence other) {
      int length = 0;
      while (length < Math.min(one.length(), other.length())
          && one.charAt(length) == other.charAt(length)) {
        length++;
      }
      return length;
    }

    private static boolean isBoundary(String text, int at) {
      return at == 0
          || at == text.length()
          || !isWord(text.charAt(at - 1))
          || !isWord(text.charAt(at));
    }

    /** Scripts without spaces have no boundaries between words. */
    private static boolean isWord(char character) {
      return character < 0x0e00 && Character.isLetterOrDigit(character);
    }

    /** Finds a value after a line break in quoted text, or after an encoded character in a URL. */
    private static boolean followsEscape(String text, int at) {
      return (at >= 2 && text.charAt(at - 2) == '\\') || (at >= 3 && text.charAt(at - 3) == '%');
    }
  }

  /**
   * Handles the places where a model's text is stored in pieces, none of which shows a whole value:
   * the chunks of a stream, and lists of tokens.
   */
  private static final class SplitTexts {
    private static final String TEXT = "text";
    private static final Set<String> REPLY_TOKENS =
        Set.of("logprobs", "logprobsResult", "token_ids");
    private static final Set<String> PROMPT_TOKENS = Set.of("prompt_logprobs", "prompt_token_ids");

    /**
     * Returns a copy in which the first of adjacent pieces has their whole text, if that qualifies.
     */
    static JsonNode join(JsonNode document, Predicate<String> qualifies) {
      JsonNode copy = document.deepCopy();
      joinBelow(copy, qualifies);
      return copy;
    }

    private static void joinBelow(JsonNode node, Predicate<String> qualifies) {
      if (node.isArray()) {
        // Gemini's clients keep each chunk of a stream as a message of its own.
        List<JsonNode> parts = new ArrayList<>();
        for (JsonNode it : node) {
          if (it.path("role").asText().equals("model")) {
            it.path("parts").forEach(parts::add);
          } else {
            parts.add(it.path("role"));
          }
        }
        joinParts(parts, qualifies);
      } else if (Set.of("assistant", "model").contains(node.path("role").asText())) {
        joinParts(node.path("content"), qualifies);
        joinParts(node.path("parts"), qualifies);
      }
      node.forEach(it -> joinBelow(it, qualifies));
    }

    private static void joinParts(Iterable<JsonNode> parts, Predicate<String> qualifies) {
      List<ObjectNode> pieces = new ArrayList<>();
      for (JsonNode part : parts) {
        boolean isText = part.path(TEXT).isTextual();
        if (!pieces.isEmpty() && (!isText || isThought(part) != isThought(pieces.getFirst()))) {
          joinPieces(pieces, qualifies);
          pieces.clear();
        }
        if (isText) {
          pieces.add((ObjectNode) part);
        }
      }
      joinPieces(pieces, qualifies);
    }

    private static boolean isThought(JsonNode part) {
      return part.path("thought").asBoolean();
    }

    private static void joinPieces(List<ObjectNode> pieces, Predicate<String> qualifies) {
      if (pieces.size() > 1) {
        String whole =
            pieces.stream().map(it -> it.path(TEXT).asText()).collect(Collectors.joining());
        if (qualifies.test(whole)) {
          pieces.forEach(it -> emptyTokens(it.put(TEXT, ""), REPLY_TOKENS));
          pieces.getFirst().put(TEXT, whole);
        }
      }
    }

    /**
     * Empties the tokens of each text that has changed. Those of other texts stay for the agent.
     */
    static void removeTokens(JsonNode original, JsonNode replaced) {
      if (replaced instanceof ObjectNode object) {
        emptyTokens(object, PROMPT_TOKENS);
        if (REPLY_TOKENS.stream().anyMatch(object::has) && !original.equals(replaced)) {
          emptyTokens(object, REPLY_TOKENS);
        }
      }
      // If two keys got one pseudonym, the members do not correspond, and so count as changed.
      Iterator<JsonNode> before = original.elements();
      for (JsonNode it : replaced) {
        removeTokens(before.hasNext() ? before.next() : original.path(-1), it);
      }
    }

    /** The lists stay, because a client may require them. */
    private static void emptyTokens(ObjectNode owner, Set<String> fields) {
      for (Map.Entry<String, JsonNode> it : owner.properties()) {
        if (fields.contains(it.getKey())) {
          emptyLists(it.getValue());
        }
      }
    }

    private static void emptyLists(JsonNode node) {
      if (node instanceof ArrayNode list) {
        list.removeAll();
      }
      node.forEach(SplitTexts::emptyLists);
    }
  }
}
