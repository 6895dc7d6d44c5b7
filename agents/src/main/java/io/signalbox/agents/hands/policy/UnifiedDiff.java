package io.signalbox.agents.hands.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses unified diffs as git produces them. It counts the lines of each hunk, so file content
 * cannot be mistaken for a header.
 */
final class UnifiedDiff {
  private static final Pattern HUNK =
      Pattern.compile("^@@ -\\d+(?:,(\\d+))? \\+(\\d+)(?:,(\\d+))? @@");
  private static final Pattern GIT = Pattern.compile("^diff --git .* \"?b/(.+?)\"?$");

  /** Characters that end a line for regular expressions but not for git. */
  private static final Pattern BREAKS = Pattern.compile("[\\r\\x{85}\\x{2028}\\x{2029}]");

  private final List<ChangedFile> files = new ArrayList<>();
  private final List<ChangedFile.Added> added = new ArrayList<>();
  private String path = "";
  private boolean isNew;
  private int number;
  private int oldLeft;
  private int newLeft;

  private UnifiedDiff() {}

  static List<ChangedFile> parse(String diff) {
    var reader = new UnifiedDiff();
    // Git ends a line only at a line feed.
    for (String line : diff.split("\n", -1)) {
      reader.line(line.endsWith("\r") ? line.substring(0, line.length() - 1) : line);
    }
    reader.close();
    return List.copyOf(reader.files);
  }

  private void line(String line) {
    if (oldLeft > 0 || newLeft > 0) {
      content(line);
    } else {
      header(line);
    }
  }

  private void content(String line) {
    char kind = line.isEmpty() ? ' ' : line.charAt(0);
    switch (kind) {
      case '+' -> {
        added.add(
            new ChangedFile.Added(number++, BREAKS.matcher(line.substring(1)).replaceAll(" ")));
        newLeft--;
      }
      case '-' -> oldLeft--;
      case '\\' -> {}
      default -> {
        number++;
        oldLeft--;
        newLeft--;
      }
    }
  }

  private void header(String line) {
    var hunk = HUNK.matcher(line);
    var git = GIT.matcher(line);
    if (hunk.find()) {
      oldLeft = count(hunk.group(1));
      number = Integer.parseInt(hunk.group(2));
      newLeft = count(hunk.group(3));
    } else if (git.find()) {
      close();
      path = git.group(1);
    } else if (line.startsWith("new file mode")) {
      isNew = true;
    } else if (line.startsWith("--- ")) {
      beforePath(line.substring(4));
    } else if (line.startsWith("+++ ")) {
      afterPath(line.substring(4));
    }
  }

  /** In a diff that git did not produce, this is the first line of a file. */
  private void beforePath(String before) {
    if (!added.isEmpty()) {
      close();
    }
    if (before.startsWith("/dev/null")) {
      isNew = true;
    }
  }

  private void afterPath(String after) {
    var name = after.replaceFirst("\\t.*$", "").replaceAll("^\"|\"$", "");
    if (!name.equals("/dev/null")) {
      path = name.startsWith("b/") ? name.substring(2) : name;
    }
  }

  private static int count(@org.jspecify.annotations.Nullable String group) {
    return group == null ? 1 : Integer.parseInt(group);
  }

  private void close() {
    if (!path.isEmpty()) {
      files.add(new ChangedFile(path, isNew, added));
    }
    added.clear();
    path = "";
    isNew = false;
  }
}
