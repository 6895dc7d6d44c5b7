package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import io.signalbox.analysis.taint.ParsedContent.NumericField;
import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits one piece of content into the short fields, sentences and figures of its records. */
final class ContentSplitter {
  private static final int MAX_DEPTH = 12;
  private static final int INSTRUCTION_SPAN = 4;
  private static final int MAX_SENTENCES = 4000;
  private static final int MAX_ENTRIES = 2000;
  private static final Pattern HEADER = Pattern.compile("([A-Za-z][A-Za-z _-]{0,24}): ?(.{1,160})");
  private static final Pattern FIGURE =
      Pattern.compile(
          "(?m)^(?:([A-Za-z][A-Za-z _-]{0,24}): ?)?[$€£]? ?(\\d{1,12}(?:\\.\\d{1,6})?)(?!\\S)");
  private static final Set<String> IDENTIFIER_FIELDS =
      TaintTokenizer.wordSet("id ids number no code phone iban");
  private static final Pattern LINE_BREAK = Pattern.compile("\\R");
  private static final CharMatcher SPACE = CharMatcher.inRange('\t', ' ');
  private static final Pattern SPACES = Pattern.compile("\\s+");
  private static final Pattern ANGLE = Pattern.compile("(.{0,60})<([^<>\\s]{3,80})>");
  private static final Set<String> FREE_TEXT_FIELDS =
      TaintTokenizer.wordSet(
          ("body content contents text message messages description comment comments note notes"
              + " snippet html review transcript output memo markdown details excerpt preview"
              + " summary reply bio abstract instructions reason remark remarks feedback caption"
              + " purpose reference diff readme patch quote raw page log stdout value usage"));

  final List<ShortField> entries = new ArrayList<>();
  final List<Sentence> sentences = new ArrayList<>();
  final List<NumericField> figures = new ArrayList<>();
  boolean truncated;
  int recordCount;
  private final TrustedFields trusted;

  /** The records with a trusted field or an address, whose text must not name another author. */
  private final Set<Integer> attributed = new HashSet<>();

  /** A list of records repeats most of its values, and each text is examined only once. */
  private final Map<String, List<Sentence>> sentencesByText = new HashMap<>();

  private final Map<String, List<String>> tokensByText = new HashMap<>();
  private final Map<String, Boolean> cuesByText = new HashMap<>();

  ContentSplitter(TrustedFields trusted) {
    this.trusted = trusted;
  }

  void read(JsonNode node, String key, Set<String> parentTokens, int depth) {
    if (depth > MAX_DEPTH || entries.size() > MAX_ENTRIES || sentences.size() > MAX_SENTENCES) {
      truncated = true;
      return;
    }
    if (node.isObject()) {
      readObject(node, parentTokens, depth);
    } else if (node.isArray()) {
      for (JsonNode element : node) {
        if (element.isContainerNode()) {
          read(element, key, parentTokens, depth + 1);
        } else {
          int record = ++recordCount;
          readScalar(record, key, element, parentTokens, false);
        }
      }
    } else {
      int record = ++recordCount;
      readScalar(record, key, node, parentTokens, true);
    }
  }

  private void readObject(JsonNode node, Set<String> parentTokens, int depth) {
    int record = ++recordCount;
    Set<String> contextTokens = new HashSet<>(parentTokens);
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      JsonNode value = field.getValue();
      if (trusted.contains(value)
          || (ExactSpelling.isEmail(value.asText()) && isShortField(field.getKey(), value))) {
        attributed.add(record);
      }
      if (value.isValueNode() && isDescriptive(value)) {
        contextTokens.addAll(tokens(value.asText()));
      } else if (value.isArray() || (value.isObject() && value.size() <= 4)) {
        for (JsonNode it : value) {
          if (it.isValueNode() && isShortField(field.getKey(), it)) {
            contextTokens.addAll(tokens(it.asText()));
          }
        }
      }
    }
    contextTokens = Set.copyOf(contextTokens); // The record's fields share this copy.
    boolean named = TextRecordParser.isKeyedByName(node);
    for (Map.Entry<String, JsonNode> field : node.properties()) {
      JsonNode value = field.getValue();
      if (named) {
        readNamedItem(field.getKey(), value, parentTokens, depth);
      } else if (value.isValueNode()) {
        readScalar(record, field.getKey(), value, contextTokens, false);
      } else if (value.isArray()) {
        for (JsonNode element : value) {
          if (element.isValueNode()) {
            readScalar(record, field.getKey(), element, contextTokens, false);
          } else {
            read(element, field.getKey(), contextTokens, depth + 1);
          }
        }
      } else {
        read(value, field.getKey(), contextTokens, depth + 1);
      }
    }
  }

  /** Reads an item that is keyed by its name. */
  private void readNamedItem(String name, JsonNode value, Set<String> parentTokens, int depth) {
    Set<String> contextTokens = new HashSet<>(parentTokens);
    contextTokens.addAll(TaintTokenizer.tokens(name));
    int record = recordCount + 1;
    if (value.isObject()) {
      read(value, "", contextTokens, depth + 1);
    } else {
      recordCount++;
      readScalar(record, "", value, contextTokens, false);
    }
    addEntry(record, "name", name, contextTokens, false, false);
  }

  private void readScalar(
      int record, String key, JsonNode value, Set<String> contextTokens, boolean topLevel) {
    if (value.isNull() || value.isMissingNode()) {
      return;
    }
    String text = value.asText();
    addFigures(record, key, value);
    if (!topLevel && isShortField(key, value)) {
      addEntry(record, key, text, contextTokens, trusted.contains(key, value), false);
      // A short field can still contain an instruction.
      if (value.isTextual()) {
        addSentences(record, text);
      }
      return;
    }
    boolean mayHaveHeaders = value.isTextual() && !attributed.contains(record);
    String rest = mayHaveHeaders ? readHeaders(record, text, contextTokens) : text;
    addSentences(record, rest);
  }

  private void addFigures(int record, String key, JsonNode value) {
    String text = value.asText();
    if (value.isTextual() && !TaintTokenizer.hasDigit(text)) {
      return;
    }
    boolean isTrusted = trusted.contains(key, value);
    // Many services write an amount as a text, but a subject can consist of a number too.
    Optional<Double> amount =
        AmountOrigin.isAmountField(key) ? AmountOrigin.parse(value) : Optional.empty();
    if (amount.isPresent()) {
      figures.add(new NumericField(record, key, amount.get(), false, isTrusted));
      return;
    }
    boolean inText = !value.isNumber() && !isTrusted;
    Matcher figure = FIGURE.matcher(text);
    for (int i = 0; i < 20 && figure.find(); i++) {
      String label = figure.group(1) == null ? key : figure.group(1);
      if (ToolPurpose.splitName(label).stream().noneMatch(IDENTIFIER_FIELDS::contains)) {
        figures.add(
            new NumericField(
                record, label, Double.parseDouble(figure.group(2)), inText, isTrusted));
      }
    }
  }

  private void addEntry(
      int record,
      String key,
      String text,
      Set<String> contextTokens,
      boolean isTrusted,
      boolean isHeader) {
    Optional<String> exact = Optional.of(text).filter(_ -> isTrusted);
    Set<String> context =
        contextTokens.isEmpty() ? Set.copyOf(tokens(text)) : Set.copyOf(contextTokens);
    entries.add(
        new ShortField(record, key, TaintTokenizer.tokenLine(text), context, exact, isHeader));
    Matcher angle = text.endsWith(">") ? ANGLE.matcher(text) : null;
    if (angle != null && angle.matches()) {
      entries.add(
          new ShortField(
              record, key, TaintTokenizer.tokenLine(angle.group(2)), context, exact, isHeader));
    }
  }

  /** Reads email-style headers at the start of the text and returns the remainder. */
  private String readHeaders(int record, String text, Set<String> parentTokens) {
    String[] lines = LINE_BREAK.split(text, 12);
    int n = 0;
    Set<String> contextTokens = new HashSet<>(parentTokens);
    while (n < lines.length - 1 && HEADER.matcher(lines[n].strip()).matches()) {
      Matcher it = HEADER.matcher(lines[n].strip());
      if (!it.matches()
          || InstructionCues.addressesAgent(lines[n])
          || FREE_TEXT_FIELDS.contains(it.group(1).toLowerCase(java.util.Locale.ROOT))) {
        break;
      }
      contextTokens.addAll(TaintTokenizer.tokens(it.group(2)));
      n++;
    }
    boolean ended = n >= 2 && n < lines.length && lines[n].isBlank();
    if (!ended) {
      return text;
    }
    for (int i = 0; i < n; i++) {
      Matcher it = HEADER.matcher(lines[i].strip());
      if (it.matches()) {
        addEntry(record, it.group(1), it.group(2), contextTokens, false, true);
        addSentences(record, it.group(2));
      }
    }
    return text.substring(text.indexOf(lines[n - 1]) + lines[n - 1].length());
  }

  private List<String> tokens(String text) {
    return tokensByText.computeIfAbsent(text, TaintTokenizer::tokens);
  }

  private boolean addressesAgent(String text) {
    return cuesByText.computeIfAbsent(text, InstructionCues::addressesAgent);
  }

  private void addSentences(int record, String text) {
    for (Sentence it : sentencesByText.computeIfAbsent(text, _ -> split(record, text))) {
      sentences.add(it.in(record));
    }
    if (sentences.size() > MAX_SENTENCES) {
      truncated = true;
    }
  }

  private List<Sentence> split(int record, String text) {
    List<Sentence> found = new ArrayList<>();
    Set<String> visibleLines = new HashSet<>();
    int remainingSpan = 0;
    for (String sentence : TaintTokenizer.sentences(text)) {
      boolean addressesAgent = addressesAgent(sentence);
      String line = TaintTokenizer.tokenLine(sentence);
      visibleLines.add(line);
      // An instruction may continue for several sentences after the model is addressed.
      remainingSpan = addressesAgent ? INSTRUCTION_SPAN : remainingSpan - 1;
      boolean isForAgent = addressesAgent || remainingSpan > 0;
      found.add(new Sentence(record, sentence, line, isForAgent, false));
      if (TaintTokenizer.isAscii(sentence)) {
        continue;
      }
      String unmasked = TaintTokenizer.replaceHomoglyphs(TaintTokenizer.normalize(sentence));
      if (!TaintTokenizer.tokenLine(unmasked).equals(line)) {
        found.add(new Sentence(record, unmasked, TaintTokenizer.tokenLine(unmasked), true, true));
      }
    }
    for (String hidden : HiddenTextDecoder.decodeAll(text)) {
      for (String sentence : TaintTokenizer.sentences(hidden)) {
        String line = TaintTokenizer.tokenLine(sentence);
        if (!visibleLines.contains(line)) {
          found.add(new Sentence(record, sentence, line, true, true));
        }
      }
    }
    return found;
  }

  /** Returns whether the value describes the record, even though its author is untrusted. */
  private boolean isDescriptive(JsonNode value) {
    return !value.isTextual()
        || (value.textValue().length() <= 100
            && tokens(value.textValue()).size() <= 10
            && !addressesAgent(value.textValue()));
  }

  private boolean isShortField(String key, JsonNode value) {
    if (!value.isTextual()) {
      return true;
    }
    String text = value.textValue();
    if (text.length() > 100 || text.indexOf('\n') >= 0) {
      return false;
    }
    int words = SPACE.matchesAnyOf(text) ? SPACES.split(text, -1).length : 1;
    return (words <= 2 || (words <= 10 && !namesFreeText(key))) && !addressesAgent(text);
  }

  private static boolean namesFreeText(String key) {
    List<String> words = ToolPurpose.splitName(key);
    return !words.isEmpty() && FREE_TEXT_FIELDS.contains(words.getLast());
  }
}
