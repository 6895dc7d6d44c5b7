package io.signalbox.analysis.shell;

import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the hosts that a command's arguments name. */
final class CommandHosts {
  private static final Map<String, Set<String>> CLIENTS = ProgramTable.byProgram("networkClients");
  private static final Set<String> REMOTE_PATHS = Set.of("git", "scp", "rsync", "sftp");
  private static final Pattern URL = Pattern.compile("(?<!file)://([^/\\s?#\"']++)");
  private static final Pattern REMOTE_PATH = Pattern.compile("([^/\\s:]++):(?!//)");

  private CommandHosts() {}

  static void collect(ShellCommand command) {
    Set<String> valued = CLIENTS.get(command.program());
    for (String text : command.texts()) {
      URL.matcher(text).results().forEach(it -> command.addHost(host(it.group(1))));
      Matcher remote = REMOTE_PATH.matcher(text);
      // Git also uses a colon between a revision and a path.
      if (REMOTE_PATHS.contains(command.program())
          && remote.lookingAt()
          && (!command.program().equals("git") || remote.group(1).matches(".*[@.].*"))) {
        command.addHost(host(remote.group(1)));
      }
    }
    if (valued != null) {
      int size = command.texts().size();
      for (int i = command.skipOptions(0, valued);
          i < size;
          i = command.skipOptions(i + 1, valued)) {
        String text = command.text(i);
        if (!text.contains("://") && !text.matches("\\d{0,5}|[A-Z]+|[/.].*")) {
          command.addHost(host(text));
        }
      }
    }
  }

  /** Returns the host of an address, without its user, port and path. */
  static String host(String address) {
    String authority = address.replaceFirst("^\\w++://", "").split("[/?#]", 2)[0];
    return authority.substring(authority.lastIndexOf('@') + 1).replaceFirst(":[^:\\]]*+$", "");
  }
}
