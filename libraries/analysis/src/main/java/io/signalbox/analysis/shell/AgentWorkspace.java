package io.signalbox.analysis.shell;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The directory in which an agent works, and its user's home. A directory that the client does not
 * state has a placeholder, so that only relative paths can be inside it.
 */
record AgentWorkspace(String root, String home) {
  private static final Pattern HOME =
      Pattern.compile("(/home/[^/]+|(/[A-Z]:)?/Users/[^/]+|/root)(?=/|$)");
  private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:[\\\\/]");
  private static final List<String> TEMPORARY =
      List.of("/tmp", "/var/tmp", "/private/tmp", "/var/folders");

  static AgentWorkspace of(Optional<String> directory) {
    String root =
        directory
            .map(AgentWorkspace::withSlashes)
            .filter(it -> it.startsWith("/"))
            .map(AgentWorkspace::normalize)
            .orElse("/$WORKSPACE");
    Matcher home = HOME.matcher(root);
    return new AgentWorkspace(root, home.lookingAt() ? home.group() : "/$HOME");
  }

  /** Returns the absolute path, or one that begins with a gap if its start is not known. */
  String resolve(String directory, String name) {
    // Outside Windows, a backslash is part of a name.
    boolean windows =
        DRIVE.matcher(name).lookingAt()
            || DRIVE.matcher(root.substring(1) + "/").lookingAt()
            || (root.equals("/$WORKSPACE") && !name.contains("/"));
    String path = windows ? withSlashes(name) : name;
    if (path.startsWith("~")) {
      int end = (path + "/").indexOf('/');
      String user = path.substring(1, end);
      String start =
          switch (user) {
            case "" -> home;
            case "+" -> directory;
            case "-" -> ShellValue.GAP;
            case "root" -> "/root";
            default -> "/home/" + user;
          };
      path = start + path.substring(end);
    } else if (!path.startsWith("/") && !path.startsWith(ShellValue.GAP)) {
      path = directory + "/" + path;
    }
    return path.startsWith("/") ? normalize(path) : ShellValue.GAP + normalize(path.substring(1));
  }

  FileAccess access(String path, String operation) {
    // Deleting the workspace itself changes the directory above it.
    boolean outside =
        path.equals(root) ? operation.equals(FileAccess.DELETE) : !isBelow(path, root);
    return new FileAccess(
        path,
        operation,
        outside,
        CredentialPaths.matches(path, outside),
        false,
        FileCategories.of(path, root, outside));
  }

  static boolean isBelow(String path, String directory) {
    return path.startsWith(directory.equals("/") ? "/" : directory + "/");
  }

  static boolean isTemporary(String path) {
    return TEMPORARY.stream().anyMatch(it -> isBelow(path, it));
  }

  /** Returns whether a directory in the path is a pattern that some shells match with "..". */
  static boolean mayNameParent(String path) {
    return Stream.of(path.substring(0, path.lastIndexOf('/') + 1).split("/", -1))
        .anyMatch(
            it ->
                it.startsWith(".") && ShellValue.hasWildcard(it) && CredentialPaths.glob(it, ".."));
  }

  /** Folds case as macOS does, for which a long s (U+017F) is the letter s. */
  static String foldCase(String name) {
    return name.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT);
  }

  static String fileName(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String withSlashes(String path) {
    String slashed = path.replace('\\', '/');
    if (DRIVE.matcher(path).lookingAt()) {
      return "/" + Character.toUpperCase(path.charAt(0)) + slashed.substring(1);
    }
    return slashed;
  }

  private static String normalize(String path) {
    Deque<String> names = new ArrayDeque<>();
    for (String name : path.split("/", -1)) {
      if (name.equals("..")) {
        names.pollLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.add(name);
      }
    }
    return "/" + String.join("/", names);
  }
}
