package io.signalbox.analysis.shell;

import static io.signalbox.analysis.shell.ShellValue.GAP;
import static io.signalbox.analysis.shell.ShellValue.SEPARATOR;

import io.signalbox.analysis.shell.syntax.ShellWord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Expands words as a shell does. Wildcards stay, because the files are not known. */
final class ShellWordExpander {
  // Unquoted braces and commas are replaced by these markers until the braces are expanded.
  private static final char OPEN = '\uFDD2';
  private static final char COMMA = '\uFDD3';
  private static final char CLOSE = '\uFDD4';

  /** Keeps a field that consists of empty quotes. */
  private static final String QUOTES = "\uFDD5";

  private static final Pattern DEFAULT = Pattern.compile(":?[-=+?]");
  private static final Pattern LETTERS = Pattern.compile("[a-zA-Z]\\.\\.[a-zA-Z](\\.\\.-?\\d+)?");
  private static final Pattern INDEX = Pattern.compile("\\[(\\d{1,4})]");

  private final ShellInterpreter interpreter;
  private final ShellAnalysis analysis;
  private final ShellScope scope;
  private final ShellValue input;

  ShellWordExpander(ShellInterpreter interpreter, ShellScope scope, ShellValue input) {
    this.interpreter = interpreter;
    this.analysis = interpreter.analysis();
    this.scope = scope;
    this.input = input;
  }

  static boolean containsMarker(String text) {
    return text.chars().anyMatch(c -> c >= GAP.charAt(0) && c <= QUOTES.charAt(0));
  }

  /** Expands words into arguments. */
  List<ShellValue> fields(List<ShellWord> words) {
    List<ShellValue> fields = new ArrayList<>();
    for (ShellWord word : words) {
      ShellValue value = expand(word, true);
      for (String text : expandBraces(value.text())) {
        for (ShellValue field : value.withText(text).split(SEPARATOR)) {
          analysis.spend(100 + 10L * field.sources().size());
          fields.add(field.withText(field.text().replace(QUOTES, "")));
        }
      }
    }
    return fields;
  }

  /** Expands a word that is not split, such as an assignment or a here-document. */
  ShellValue single(ShellWord word) {
    return expand(word, false);
  }

  private ShellValue expand(ShellWord word, boolean splits) {
    List<ShellValue> values = new ArrayList<>();
    for (ShellWord.Part part : word.parts()) {
      ShellValue value = analysis.nested(() -> expand(part, splits));
      values.add(value);
    }
    return values.size() == 1 ? values.getFirst() : ShellValue.join(values, "");
  }

  private ShellValue expand(ShellWord.Part part, boolean splits) {
    return switch (part) {
      case ShellWord.Text(String text, boolean quoted) -> {
        if (!splits || quoted) {
          yield ShellValue.of(splits && text.isEmpty() ? QUOTES : text);
        }
        yield ShellValue.of(text.replace('{', OPEN).replace(',', COMMA).replace('}', CLOSE));
      }
      case ShellWord.Variable it -> split(variable(it), splits && !it.quoted());
      case ShellWord.Substitution it -> {
        ShellValue output = interpreter.run(it.body(), scope.copy(), input).computed();
        yield split(output.withText(output.text().stripTrailing()), splits && !it.quoted());
      }
      case ShellWord.ProcessPipe it -> {
        ShellValue fed = it.written() ? input.withText(GAP) : input;
        ShellValue output = interpreter.run(it.body(), scope.copy(), fed);
        yield output.withText(analysis.storeTemporary(output));
      }
      case ShellWord.Arithmetic it -> single(it.expression()).withText("0" + GAP);
      case ShellWord.Items it -> ShellValue.join(fields(it.words()), SEPARATOR);
    };
  }

  private ShellValue split(ShellValue value, boolean splits) {
    if (!splits) {
      return value;
    }
    String text = value.text();
    for (char delimiter : scope.get("IFS").text().replace(GAP, " ").toCharArray()) {
      analysis.spend(1 + text.length() / 8);
      text = text.replace(delimiter, SEPARATOR.charAt(0));
    }
    return value.withText(text);
  }

  private ShellValue variable(ShellWord.Variable variable) {
    ShellValue operand = single(variable.modifier());
    ShellValue value = variable(variable, operand);
    boolean inherited =
        operand.text().isEmpty()
            && !variable.name().startsWith("!")
            && scope.find(variable.name()).isEmpty();
    return inherited ? value : value.computed();
  }

  private ShellValue variable(ShellWord.Variable variable, ShellValue operand) {
    String name = variable.name();
    String modifier = operand.text();
    ShellValue value = scope.get(name);
    if (name.startsWith("#")) {
      return ShellValue.of("0" + GAP);
    }
    if (name.startsWith("!") && name.length() > 1) {
      ShellValue target = scope.get(name.substring(1));
      return target.known() ? scope.get(target.text()) : ShellValue.UNKNOWN;
    }
    if (modifier.endsWith("@P")) {
      analysis.opaque("The command expands a variable as a prompt, which can run commands.");
    }
    if (variable.quoted() && (name.equals("*") ? modifier.isEmpty() : modifier.equals("[*]"))) {
      String delimiters = scope.get("IFS").text();
      String first = delimiters.substring(0, Math.min(1, delimiters.length()));
      return value.withText(value.text().replace(SEPARATOR, first));
    }
    if (modifier.isEmpty() || modifier.equals("[@]") || modifier.equals("[*]")) {
      return value;
    }
    Matcher index = INDEX.matcher(modifier);
    if (index.matches() && value.known()) {
      return value.split(SEPARATOR).stream()
          .skip(Integer.parseInt(index.group(1)))
          .findFirst()
          .orElse(ShellValue.EMPTY);
    }
    Matcher operator = DEFAULT.matcher(modifier);
    if (operator.lookingAt()) {
      return withDefault(
          name, operator.group(), operand.withText(modifier.substring(operator.end())));
    }
    String suffix = modifier.substring(1);
    if (modifier.startsWith("%") && value.text().endsWith(suffix)) {
      return value.withText(value.text().substring(0, value.text().length() - suffix.length()));
    }
    ShellValue changed = ShellValue.join(List.of(value, operand), "").withText(GAP);
    return value.known() && !value.text().contains("*")
        ? changed.from(ShellValue.DECODED)
        : changed;
  }

  /** Assumes that a variable that the command does not assign has its stated default. */
  private ShellValue withDefault(String name, String operator, ShellValue fallback) {
    Optional<ShellValue> value =
        scope.find(name).filter(it -> !it.text().isEmpty() || !operator.startsWith(":"));
    if (operator.endsWith("+")) {
      return value.isPresent() ? fallback : fallback.withText(GAP + fallback.text());
    }
    if (value.isPresent() || operator.endsWith("?")) {
      return scope.get(name);
    }
    if (operator.endsWith("=")) {
      scope.set(name, fallback);
    }
    return fallback.from("$" + name);
  }

  private List<String> expandBraces(String word) {
    List<String> results = new ArrayList<>();
    Deque<String> pending = new ArrayDeque<>(List.of(word));
    while (!pending.isEmpty()) {
      String text = pending.pop();
      int open = text.lastIndexOf(OPEN);
      int close = text.indexOf(CLOSE, open + 1);
      if (open < 0) {
        results.add(text.replace(COMMA, ',').replace(CLOSE, '}'));
        continue;
      }
      String head = text.substring(0, open);
      String inner = close < 0 ? "" : text.substring(open + 1, close);
      List<String> choices = choices(inner);
      analysis.spend((long) choices.size() * (20 + text.length()));
      if (close < 0) {
        pending.push(head + "{" + text.substring(open + 1));
      } else if (choices.size() > 1 || LETTERS.matcher(inner).matches()) {
        choices.reversed().forEach(it -> pending.push(head + it + text.substring(close + 1)));
      } else {
        boolean range = inner.contains("..") && !inner.contains("/");
        pending.push(head + (range ? "*" : "{" + inner + "}") + text.substring(close + 1));
      }
    }
    return results;
  }

  private static List<String> choices(String inner) {
    if (!LETTERS.matcher(inner).matches()) {
      return List.of(inner.split(String.valueOf(COMMA), -1));
    }
    char from = inner.charAt(0);
    char to = inner.charAt(3);
    return IntStream.rangeClosed(Math.min(from, to), Math.max(from, to))
        .mapToObj(Character::toString)
        .toList();
  }
}
