package io.signalbox.analysis.shell;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The folders in which an agent works, and its user's home. A directory that the client does not
 * state has a placeholder, so that only relative paths can be inside it.
 *
 * @param root the working directory
 * @param folders the root, the client's memory of the project, and those that an approver has added
 */
record AgentWorkspace(String root, String home, List<String> folders) {
  private static final int MAX_LEVELS = 16;
  private static final int OFFERS_PER_PATH = 3;

  /** Claude Code gives each session such a folder for temporary files. */
  private static final Pattern SCRATCHPAD =
      Pattern.compile("(?:/private)?/tmp/claude(?:-\\d+)?/([\\w-]+)/[\\w-]+/scratchpad(?=/|$)");

  private static final Pattern HOME =
      Pattern.compile("(/home/[^/]+|(/[A-Z]:)?/Users/[^/]+|/root)(?=/|$)");
  private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:[\\\\/]");
  private static final List<String> TEMPORARY =
      List.of("/tmp", "/var/tmp", "/private/tmp", "/var/folders");

  static AgentWorkspace of(Optional<String> directory, List<String> added) {
    String root =
        directory
            .map(AgentWorkspace::withSlashes)
            .filter(it -> it.startsWith("/"))
            .map(AgentWorkspace::normalize)
            .orElse("/$WORKSPACE");
    Matcher found = HOME.matcher(root);
    String home = found.lookingAt() ? found.group() : "/$HOME";
    // A subfolder or a worktree inside a repository shares that repository's memory.
    Stream<String> memories =
        ancestors(root)
            .filter(it -> it.equals(root) || isBelow(it, home))
            .map(it -> home + "/.claude/projects/" + projectName(it) + "/memory");
    var folders = Stream.of(Stream.of(root), memories, added.stream()).flatMap(it -> it);
    return new AgentWorkspace(root, home, folders.toList());
  }

  /** Returns the name that Claude Code gives its own folders for a project. */
  private static String projectName(String directory) {
    return directory.replaceFirst("^/(?=[A-Z]:)", "").replaceAll("[^A-Za-z0-9]", "-");
  }

  /** Returns the folders that lead to a path, outermost first, and the path itself. */
  private static Stream<String> ancestors(String path) {
    return IntStream.rangeClosed(1, path.length())
        .filter(it -> it == path.length() || path.charAt(it) == '/')
        .limit(MAX_LEVELS)
        .mapToObj(it -> path.substring(0, it));
  }

  /** Returns the folder of the workspace that is the path or contains it. */
  Optional<String> folderOf(String path) {
    return folders.stream().filter(it -> path.equals(it) || isBelow(path, it)).findFirst();
  }

  private boolean isInScratchpad(String path) {
    Matcher scratchpad = SCRATCHPAD.matcher(path);
    return scratchpad.lookingAt() && scratchpad.group(1).equals(projectName(root));
  }

  /**
   * Returns the folders that an approver could add for an outside path. None of them is a home, a
   * top-level folder or one that contains the working directory.
   */
  Stream<String> foldersToAdd(String path) {
    return ancestors(path)
        .takeWhile(it -> it.startsWith("/") && !it.contains("$") && !ShellValue.hasWildcard(it))
        .filter(it -> it.lastIndexOf('/') > 0 && !it.matches("/[A-Z]:/[^/]+"))
        .filter(it -> !HOME.matcher(it).matches() && !isBelow(root + "/", it))
        .limit(OFFERS_PER_PATH);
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
    Optional<String> folder = folderOf(path);
    // Deleting a folder of the workspace itself changes the directory above it.
    boolean isDeletedFolder =
        operation.equals(FileAccess.DELETE) && folder.equals(Optional.of(path));
    boolean outside = isDeletedFolder || (folder.isEmpty() && !isInScratchpad(path));
    // Another folder's credentials and control files stay what they are.
    boolean isForeign = outside || !isBelow(path + "/", root);
    String category = FileCategories.of(path, root, isForeign);
    return new FileAccess(
        path,
        operation,
        outside,
        CredentialPaths.matches(path, isForeign),
        false,
        category.isEmpty() ? FileCategories.of(path, folder.orElse(root), isForeign) : category);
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
