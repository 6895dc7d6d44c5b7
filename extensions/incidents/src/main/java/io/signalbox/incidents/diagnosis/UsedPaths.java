package io.signalbox.incidents.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.StringInterpolation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the values that a task's expressions use by scanning their text for member paths. Values
 * that are computed in other ways are not found.
 */
final class UsedPaths {
  /** A dot directly after a name or a bracket, as in {@code ledger.check}, starts no path. */
  private static final Pattern PATH =
      Pattern.compile(
          "(?<![\\w\\])])(\\$[A-Za-z_]\\w*)?((?:\\.[A-Za-z_]\\w*|\\.?\\[\"[^\"\\]]+\"])++)");

  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*|\"[^\"]+\"");

  /** Matches the first quotation in an expression error, whatever the words around it are. */
  private static final Pattern EXPRESSION_ERROR =
      Pattern.compile("(?s)[^']*'(.*?)(?:\\.\\.\\.)?'[: ].*");

  /**
   * The task fields that are skipped, because their expressions do not read the task's own input.
   */
  private static final Set<String> NESTED_TASK_FIELDS =
      Set.of("do", "try", "catch", "branches", "foreach", "compensate", "output", "export");

  /** The fields in which an expression needs no delimiters. */
  private static final Set<String> EXPRESSION_FIELDS =
      Set.of("if", "when", "while", "in", "from", "as");

  /** The fields that hold a template, whose member names are chosen by the workflow's author. */
  private static final Set<String> TEMPLATE_FIELDS = Set.of("with", "set");

  private static final int MAX_PATHS = 50;

  /**
   * The path of a used value.
   *
   * @param variable the variable that it starts from, including {@code $}; empty for the input
   */
  record Path(String variable, List<String> names) {
    Path {
      names = List.copyOf(names);
    }

    boolean isContext() {
      return variable.equals("$context");
    }

    boolean isInput() {
      return variable.isEmpty() || variable.equals("$input");
    }

    JsonNode resolve(JsonNode value) {
      JsonNode current = value;
      for (String name : names) {
        // A value that is stored as a blob counts as present.
        current = current.isPojo() ? current : current.path(name);
      }
      return current;
    }

    String text() {
      return (variable.isEmpty() ? "" : variable) + "." + String.join(".", names);
    }
  }

  /**
   * Returns the paths in the expression that an error names, or else in all of the task's own
   * expressions. Literal text, such as a tool's name, contains no paths.
   *
   * @param loose whether the workflow tries every string as an expression
   */
  static Set<Path> find(JsonNode step, String detail, boolean loose) {
    Matcher expressionError = EXPRESSION_ERROR.matcher(detail);
    Set<Path> paths = new LinkedHashSet<>();
    if (expressionError.matches()) {
      in(expressionError.group(1), paths);
    } else {
      collect(step, loose, false, paths);
    }
    return paths;
  }

  static void in(String text, Set<Path> paths) {
    // Quoted text is not a path.
    Matcher path = PATH.matcher(text.replaceAll("(?<!\\[)\"(?:[^\"\\\\]|\\\\.)*+\"", " "));
    while (path.find() && paths.size() < MAX_PATHS) {
      List<String> names = new ArrayList<>();
      Matcher name = NAME.matcher(path.group(2));
      while (name.find()) {
        names.add(name.group().replace("\"", ""));
      }
      paths.add(new Path(path.group(1) == null ? "" : path.group(1), names));
    }
  }

  private static void collect(JsonNode part, boolean loose, boolean template, Set<Path> paths) {
    if (part.isTextual()) {
      String text = part.textValue();
      List<String> expressions = StringInterpolation.expressionsIn(text);
      (loose && expressions.isEmpty() ? List.of(text) : expressions).forEach(it -> in(it, paths));
    }
    for (Map.Entry<String, JsonNode> member : part.properties()) {
      String field = member.getKey();
      JsonNode value = member.getValue();
      if (!template && EXPRESSION_FIELDS.contains(field) && value.isTextual()) {
        in(value.textValue(), paths);
      } else if (!NESTED_TASK_FIELDS.contains(field)) {
        collect(value, loose, template || TEMPLATE_FIELDS.contains(field), paths);
      }
    }
    if (part.isArray()) {
      part.forEach(it -> collect(it, loose, template, paths));
    }
  }
}
