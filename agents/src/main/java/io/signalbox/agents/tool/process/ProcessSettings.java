package io.signalbox.agents.tool.process;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The kinds of process that workflows may start, and their limits. The reference configuration
 * describes each key.
 *
 * @param interpreters the command of each enabled script language, such as {@code python}
 * @param user the numeric user and group to run as, in the form {@code UID:GID}; requires a gateway
 *     that runs as root
 */
public record ProcessSettings(
    @SettingKey("shell.enabled") boolean shell,
    Map<String, String> interpreters,
    Optional<ContainerEngine> container,
    ResourceLimits limits,
    Optional<String> user,
    boolean network,
    String path,
    Path folder) {
  private static final Pattern USER = Pattern.compile("[1-9][0-9]{0,9}:[1-9][0-9]{0,9}");

  /**
   * The resource limits of every process.
   *
   * @param maxConcurrent the maximum number of concurrent processes on one node
   * @param output the maximum bytes of standard output, and separately of standard error
   * @param memory the maximum bytes of address space per process
   */
  public record ResourceLimits(
      int maxConcurrent,
      @ByteSize long output,
      @ByteSize long memory,
      Duration cpu,
      int processes,
      int files,
      @ByteSize long fileSize) {
    public ResourceLimits {
      if (maxConcurrent < 1
          || output < 1
          || memory < 1
          || processes < 1
          || files < 1
          || fileSize < 0) {
        throw new IllegalArgumentException("processes.limits: every limit must be 1 or more");
      }
      checkArgument(cpu.toSeconds() >= 1, "processes.limits.cpu must be one second or more");
    }
  }

  /**
   * The container engine, which is invoked through its command line.
   *
   * @param command for example {@code docker} or {@code sudo podman}
   * @param network the name of the network that containers join, or {@code none}
   * @param volumes the host directories that may be mounted, including their subdirectories
   * @param environment the variables that the engine's client needs, such as {@code DOCKER_HOST}
   */
  public record ContainerEngine(
      List<String> command,
      String network,
      String memory,
      String cpus,
      int processes,
      List<String> volumes,
      boolean ports,
      Map<String, String> environment) {
    public ContainerEngine {
      command = List.copyOf(command);
      volumes = List.copyOf(volumes);
      environment = Map.copyOf(environment);
      checkArgument(!command.isEmpty(), "processes.container.command must not be empty");
    }
  }

  public ProcessSettings {
    interpreters = Map.copyOf(interpreters);
    checkArgument(
        user.isEmpty() || USER.matcher(user.get()).matches(),
        "processes.user must be UID:GID with numeric ids, and must not be root");
  }

  /** Reads the {@code processes} section of the tool settings. */
  public static ProcessSettings from(Config processes) {
    Map<String, String> interpreters = new TreeMap<>();
    for (String language : List.of("python", "js")) {
      if (processes.getBoolean(language + ".enabled")) {
        interpreters.put(language, processes.getString(language + ".command"));
      }
    }
    Optional<ContainerEngine> container =
        processes.getBoolean("container.enabled")
            ? Optional.of(
                SettingsBinder.bind(processes.getConfig("container"), ContainerEngine.class))
            : Optional.empty();
    String folder = processes.getString("folder");
    return new SettingsBinder(processes)
        .with("interpreters", interpreters)
        .with("container", container)
        .with(
            "folder",
            Path.of(folder.isBlank() ? System.getProperty("java.io.tmpdir", "/tmp") : folder))
        .bind(ProcessSettings.class);
  }

  /**
   * Returns the kinds that workflows may run, such as {@code shell}, {@code script:python} and
   * {@code container}.
   */
  public Set<String> kinds() {
    Set<String> kinds = new TreeSet<>();
    if (shell) {
      kinds.add("shell");
    }
    interpreters.keySet().forEach(language -> kinds.add("script:" + language));
    container.ifPresent(_ -> kinds.add("container"));
    return kinds;
  }
}
