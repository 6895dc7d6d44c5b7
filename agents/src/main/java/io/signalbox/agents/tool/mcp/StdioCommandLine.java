package io.signalbox.agents.tool.mcp;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.support.platform.Platform;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Builds the command line that runs a stdio server within its limits. It refuses if the platform
 * cannot enforce a configured limit. This class is pure.
 */
final class StdioCommandLine {
  private static final String SETTINGS = "signalbox.agents.tools.mcp.stdio";

  static List<String> wrap(
      Platform platform, McpSettings.Stdio limits, String program, List<String> arguments)
      throws CallException {
    List<String> line =
        new ArrayList<>(platform.isLinux() ? utilLinux(limits) : ulimit(platform, limits));
    line.add(program);
    line.addAll(arguments);
    return List.copyOf(line);
  }

  private static List<String> utilLinux(McpSettings.Stdio limits) {
    List<String> line = new ArrayList<>(List.of("setsid", "prlimit", "--core=0"));
    if (limits.memory() > 0) {
      line.add("--as=" + limits.memory());
    }
    line.add("--nofile=" + limits.files());
    line.add("--fsize=" + limits.fileSize());
    line.addAll(List.of("setpriv", "--no-new-privs"));
    Optional<String[]> ids = limits.user().map(it -> it.split(":", 2));
    ids.ifPresent(
        it -> line.addAll(List.of("--reuid=" + it[0], "--regid=" + it[1], "--clear-groups")));
    line.add("--");
    return line;
  }

  private static List<String> ulimit(Platform platform, McpSettings.Stdio limits)
      throws CallException {
    if (limits.user().isPresent()) {
      throw refusal(
          "A stdio server cannot run as user %s on %s. Clear %s.user, or run this node on Linux."
              .formatted(limits.user().get(), platform.id(), SETTINGS));
    }
    if (limits.memory() > 0) {
      throw refusal(
          ("The memory of a stdio server cannot be limited on %s. Set %s.memory = 0 to run"
                  + " servers without that limit, or run this node on Linux.")
              .formatted(platform.id(), SETTINGS));
    }
    // Bash counts the file size in units of 1,024 bytes.
    String script =
        String.format(
            Locale.ROOT,
            "ulimit -c 0 && ulimit -n %d && ulimit -f %d && exec -- \"$@\"",
            limits.files(),
            limits.fileSize() / 1024);
    // With -p, Bash takes no startup file and no functions from the server's environment.
    return List.of("/bin/bash", "-p", "-c", script, "signalbox");
  }

  private static CallException refusal(String detail) {
    return CallException.failed("configuration", 403, detail);
  }
}
