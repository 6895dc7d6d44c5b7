package io.signalbox.runtime.diagnosis;

import com.fasterxml.jackson.databind.JsonNode;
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
final class Used {
  private static final Pattern PATH =
      Pattern.compile("(\\$[A-Za-z_]\\w*)?((?:\\.[A-Za-z_]\\w*|\\.?\\[\"[^\"\\]]+\"])+)");
  private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w*|\"[^\"]+\"");
  private static final Pattern TOLD = Pattern.compile("(?s)expression '(.*?)(?:\\.\\.\\.)?': .*");

  /**
   * The task fields that are skipped, because their expressions do not read the task's own input.
   */
  private static final Set<String> OTHERS =
      Set.of("do", "try", "catch", "branches", "foreach", "compensate", "output", "export");

  private static final int MOST = 50;

  private Used() {}

  /**
   * The path of a used value.
   *
   * @param variable the variable that it starts from, including {@code $}; empty for the input
   */
  record Path(String variable, List<String> names) {
    Path {
      names = List.copyOf(names);
    }

    boolean ofContext() {
      return variable.equals("$context");
    }

    boolean ofInput() {
      return variable.isEmpty() || variable.equals("$input");
    }

    JsonNode in(JsonNode value) {
      JsonNode at = value;
      for (String name : names) {
        at =
            at.isPojo() ? at : at.path(name); // A value that is stored as a blob counts as present.
      }
      return at;
    }

    String text() {
      return (variable.isEmpty() ? "" : variable) + "." + String.join(".", names);
    }
  }

  /**
   * Returns the paths in the expression that an error names, or else in all of the task's own
   * expressions.
   */
  static Set<Path> by(JsonNode step, String detail) {
    Matcher told = TOLD.matcher(detail);
    Set<Path> paths = new LinkedHashSet<>();
    if (told.matches()) {
      in(told.group(1), paths);
    } else {
      collect(step, paths);
    }
    return paths;
  }

  static void in(String text, Set<Path> paths) {
    // Quoted text is not a path.
    Matcher path = PATH.matcher(text.replaceAll("(?<!\\[)\"(?:[^\"\\\\]|\\\\.)*\"", " "));
    while (path.find() && paths.size() < MOST) {
      List<String> names = new ArrayList<>();
      Matcher name = NAME.matcher(path.group(2));
      while (name.find()) {
        names.add(name.group().replace("\"", ""));
      }
      paths.add(new Path(path.group(1) == null ? "" : path.group(1), names));
    }
  }

  private static void collect(JsonNode part, Set<Path> paths) {
    if (part.isTextual()) {
      in(part.textValue(), paths);
    }
    for (Map.Entry<String, JsonNode> member : part.properties()) {
      if (!OTHERS.contains(member.getKey())) {
        collect(member.getValue(), paths);
      }
    }
    if (part.isArray()) {
      part.forEach(it -> collect(it, paths));
    }
  }
}
