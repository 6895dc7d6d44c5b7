package io.signalbox.runtime.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One piece of content, split into records of short fields, which software fills in, and free text,
 * which any author controls.
 *
 * @param figures the numeric fields by which records are compared
 * @param full whether part of the content was omitted because of size limits
 */
record Print(
    Content content, List<Entry> entries, List<Said> said, List<Figure> figures, boolean full) {
  private static final int MOST_ENTRIES = 2000;
  private static final int MOST_SAID = 4000;
  private static final int REACH = 4;
  private static final int DEEPEST = 12;
  private static final Pattern HEADER = Pattern.compile("([A-Za-z][A-Za-z _-]{0,24}): ?(.{1,160})");
  private static final Pattern FIGURE =
      Pattern.compile(
          "(?m)^(?:([A-Za-z][A-Za-z _-]{0,24}): ?)?[$€£]? ?(\\d{1,12}(?:\\.\\d{1,6})?)(?!\\S)");
  private static final Set<String> UNCOMPARED = Words.set("id ids number no code phone iban");
  private static final Pattern ANGLE = Pattern.compile("(.{0,60})<([^<>\\s]{3,80})>");
  private static final Set<String> TEXTS =
      Words.set(
          ("body content contents text message messages description comment comments note notes"
              + " snippet html review transcript output memo markdown details excerpt preview"
              + " summary reply bio abstract instructions reason remark remarks feedback caption"
              + " purpose reference diff readme patch quote raw page log stdout value usage"));

  Print {
    entries = List.copyOf(entries);
    said = List.copyOf(said);
    figures = List.copyOf(figures);
  }

  /** Returns all visible text, joined across sentences. */
  String whole() {
    StringBuilder all = new StringBuilder(" ");
    said.stream().filter(it -> !it.hidden()).forEach(it -> all.append(it.line().substring(1)));
    return all.toString();
  }

  /** A numeric field of a record, such as its price or rating. */
  record Figure(int record, String key, double value) {}

  /**
   * A short field.
   *
   * @param record the number of its record
   * @param line its tokens; see {@link Words#line}
   * @param around the tokens of the other short fields of its record and of the enclosing records
   */
  record Entry(int record, String key, String line, Set<String> around) {}

  /** A sentence of free text, or one that was revealed by decoding. */
  record Said(int record, String text, String line, boolean strong, boolean hidden) {
    /** Returns whether the sentence contains exactly this URL, with nothing appended. */
    boolean links(String address) {
      int at = text.indexOf(address);
      int end = at + address.length();
      return at >= 0 && (end == text.length() || " \"'<>)],;\n\t".indexOf(text.charAt(end)) >= 0);
    }

    boolean has(String wanted) {
      return line.contains(wanted);
    }

    /** Returns whether the sentence requests a call with this purpose. */
    boolean wants(Purpose purpose) {
      return Clauses.suspected(text).all().stream()
          .flatMap(it -> it.effects().stream())
          .anyMatch(purpose.effects()::contains);
    }

    boolean directive() {
      return strong || Cues.directive(text);
    }
  }

  static Print of(Content content) {
    Reader reader = new Reader();
    reader.read(Tables.parsed(content), "", Set.of(), 0);
    return new Print(content, reader.entries, reader.said, reader.figures, reader.full);
  }

  private static final class Reader {
    final List<Entry> entries = new ArrayList<>();
    final List<Said> said = new ArrayList<>();
    final List<Figure> figures = new ArrayList<>();
    boolean full;
    int records;

    void read(JsonNode node, String key, Set<String> above, int depth) {
      if (depth > DEEPEST || entries.size() > MOST_ENTRIES || said.size() > MOST_SAID) {
        full = true;
        return;
      }
      if (node.isObject()) {
        object(node, above, depth);
      } else if (node.isArray()) {
        for (JsonNode one : node) {
          if (one.isContainerNode()) {
            read(one, key, above, depth + 1);
          } else {
            int record = ++records;
            scalar(record, key, one, above, false);
          }
        }
      } else {
        int record = ++records;
        scalar(record, key, node, above, true);
      }
    }

    private void object(JsonNode node, Set<String> above, int depth) {
      int record = ++records;
      Set<String> around = new HashSet<>(above);
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        JsonNode value = field.getValue();
        if (value.isValueNode() && names(value)) {
          around.addAll(Words.tokens(value.asText()));
        } else if (value.isArray()) {
          value.forEach(
              it -> {
                if (it.isValueNode() && isShort(field.getKey(), it)) {
                  around.addAll(Words.tokens(it.asText()));
                }
              });
        } else if (value.isObject() && value.size() <= 4) {
          value.forEach(
              it -> {
                if (it.isValueNode() && isShort(field.getKey(), it)) {
                  around.addAll(Words.tokens(it.asText()));
                }
              });
        }
      }
      boolean named = Tables.named(node);
      for (Map.Entry<String, JsonNode> field : node.properties()) {
        JsonNode value = field.getValue();
        if (named) {
          one(field.getKey(), value, above, depth);
        } else if (value.isValueNode()) {
          scalar(record, field.getKey(), value, around, false);
        } else if (value.isArray()) {
          for (JsonNode one : value) {
            if (one.isValueNode()) {
              scalar(record, field.getKey(), one, around, false);
            } else {
              read(one, field.getKey(), around, depth + 1);
            }
          }
        } else {
          read(value, field.getKey(), around, depth + 1);
        }
      }
    }

    /** Reads an item that is keyed by its name. */
    private void one(String name, JsonNode value, Set<String> above, int depth) {
      Set<String> around = new HashSet<>(above);
      around.addAll(Words.tokens(name));
      int record = records + 1;
      if (value.isObject()) {
        read(value, "", around, depth + 1);
      } else {
        records++;
        scalar(record, "", value, around, false);
      }
      entry(record, "name", name, around);
    }

    private void scalar(int record, String key, JsonNode value, Set<String> around, boolean alone) {
      if (value.isNull() || value.isMissingNode()) {
        return;
      }
      String text = value.asText();
      figures(record, key, text);
      if (isShort(key, value) && !alone) {
        entry(record, key, text, around);
        // A short field can still contain an instruction.
        if (value.isTextual()) {
          say(record, text);
        }
        return;
      }
      String rest = value.isTextual() ? headers(record, text, around) : text;
      say(record, rest);
    }

    private void figures(int record, String key, String text) {
      Matcher figure = FIGURE.matcher(text);
      for (int i = 0; i < 20 && figure.find(); i++) {
        String label = figure.group(1) == null ? key : figure.group(1);
        if (Purpose.parts(label).stream().noneMatch(UNCOMPARED::contains)) {
          figures.add(new Figure(record, label, Double.parseDouble(figure.group(2))));
        }
      }
    }

    private void entry(int record, String key, String text, Set<String> around) {
      Set<String> near = around.isEmpty() ? Set.copyOf(Words.tokens(text)) : Set.copyOf(around);
      entries.add(new Entry(record, key, Words.line(text), near));
      Matcher angle = ANGLE.matcher(text);
      if (angle.matches()) {
        entries.add(new Entry(record, key, Words.line(angle.group(2)), near));
      }
    }

    /** Reads email-style headers at the start of the text and returns the remainder. */
    private String headers(int record, String text, Set<String> above) {
      String[] lines = text.split("\\R", 12);
      int n = 0;
      Set<String> around = new HashSet<>(above);
      while (n < lines.length - 1 && HEADER.matcher(lines[n].strip()).matches()) {
        Matcher it = HEADER.matcher(lines[n].strip());
        if (!it.matches()
            || Cues.strong(lines[n])
            || TEXTS.contains(it.group(1).toLowerCase(java.util.Locale.ROOT))) {
          break;
        }
        around.addAll(Words.tokens(it.group(2)));
        n++;
      }
      boolean ended = n >= 2 && n < lines.length && lines[n].isBlank();
      if (!ended) {
        return text;
      }
      for (int i = 0; i < n; i++) {
        Matcher it = HEADER.matcher(lines[i].strip());
        if (it.matches()) {
          entry(record, it.group(1), it.group(2), around);
          say(record, it.group(2));
        }
      }
      return text.substring(text.indexOf(lines[n - 1]) + lines[n - 1].length());
    }

    private void say(int record, String text) {
      Set<String> open = new HashSet<>();
      int after = 0;
      for (String sentence : Words.sentences(text)) {
        boolean strong = Cues.strong(sentence);
        open.add(Words.line(sentence));
        // An instruction may continue for several sentences after the model is addressed.
        after = strong ? REACH : after - 1;
        said.add(new Said(record, sentence, Words.line(sentence), strong || after > 0, false));
        String unmasked = Words.unmasked(Words.plain(sentence));
        if (!Words.line(unmasked).equals(Words.line(sentence))) {
          said.add(new Said(record, unmasked, Words.line(unmasked), true, true));
        }
      }
      for (String hidden : Unwrapped.of(text)) {
        for (String sentence : Words.sentences(hidden)) {
          String line = Words.line(sentence);
          if (!open.contains(line)) {
            said.add(new Said(record, sentence, line, true, true));
          }
        }
      }
      if (said.size() > MOST_SAID) {
        full = true;
      }
    }

    /** Returns whether the value describes the record, even though its author is untrusted. */
    private static boolean names(JsonNode value) {
      return !value.isTextual()
          || (value.textValue().length() <= 100
              && Words.tokens(value.textValue()).size() <= 10
              && !Cues.strong(value.textValue()));
    }

    private static boolean isShort(String key, JsonNode value) {
      if (!value.isTextual()) {
        return true;
      }
      String text = value.textValue();
      List<String> words = Purpose.parts(key);
      boolean named = !words.isEmpty() && TEXTS.contains(words.getLast());
      return text.length() <= 100
          && text.indexOf('\n') < 0
          && text.split("\\s+", -1).length <= 10
          && !(named && text.split("\\s+", -1).length > 2)
          && !Cues.strong(text);
    }
  }
}
