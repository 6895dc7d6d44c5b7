package io.signalbox.agents.tool.process;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.platform.Platform;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line that runs a process in its own process group and within its limits. This
 * class is pure.
 */
final class SandboxCommandLine {
  private SandboxCommandLine() {}

  /**
   * Wraps the command. {@code setsid} makes it the leader of a group that can be killed together,
   * {@code prlimit} limits its resources, {@code unshare} removes network access, and {@code
   * setpriv} drops privileges.
   *
   * @throws CallException if the platform cannot enforce the limits
   */
  static List<String> wrap(
      Platform platform,
      ProcessSettings settings,
      ProcessSpec.LimitScope limitScope,
      List<String> command)
      throws CallException {
    if (!platform.isLinux()) {
      if (limitScope == ProcessSpec.LimitScope.NONE) {
        return command;
      }
      throw CallException.failed(
              "configuration",
              403,
              ("Shell commands and scripts cannot run on %s, because only Linux can enforce their"
                      + " memory, privilege and network limits. Use `run: container`, or run this"
                      + " node on Linux.")
                  .formatted(platform.id()))
          .withCode(ErrorCode.PROCESS_FAILED);
    }
    List<String> line = new ArrayList<>(List.of("setsid"));
    if (limitScope == ProcessSpec.LimitScope.NONE) {
      line.addAll(command);
      return List.copyOf(line);
    }
    ProcessSettings.ResourceLimits limits = settings.limits();
    if (!settings.network()) {
      line.add("unshare");
      line.add("--net");
      // An unprivileged user may create a network namespace only as root of its own user namespace.
      if (settings.user().isEmpty()) {
        line.add("--map-root-user");
      }
    }
    line.add("prlimit");
    if (limitScope == ProcessSpec.LimitScope.ALL) {
      line.add("--as=" + limits.memory());
    }
    line.add("--cpu=" + limits.cpu().toSeconds());
    line.add("--nofile=" + limits.files());
    line.add("--fsize=" + limits.fileSize());
    // The process limit is counted per user, so it is usable only with a dedicated user.
    settings.user().ifPresent(_ -> line.add("--nproc=" + limits.processes()));
    line.add("--core=0");
    line.addAll(List.of("setpriv", "--no-new-privs"));
    settings
        .user()
        .map(user -> user.split(":", 2))
        .ifPresent(
            user ->
                line.addAll(List.of("--reuid=" + user[0], "--regid=" + user[1], "--clear-groups")));
    line.add("--");
    line.addAll(command);
    return List.copyOf(line);
  }
}
