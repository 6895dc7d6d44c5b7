package io.signalbox.agents.tool.process;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes a process to start.
 *
 * @param command the program and its arguments, without the sandbox wrapper
 * @param environment the complete environment; nothing is inherited
 * @param files the files to create in the working directory, by name
 * @param cleanupCommand the command to run if the process had to be killed
 */
record ProcessSpec(
    List<String> command,
    Map<String, String> environment,
    Map<String, String> files,
    Optional<String> stdin,
    LimitScope limits,
    List<String> cleanupCommand) {
  /** The operating system limits that apply to the process. */
  enum LimitScope {
    ALL,
    /** For runtimes that reserve far more address space than they use. */
    ALL_BUT_MEMORY,
    /** For a container engine's client. The engine applies its own limits to the container. */
    NONE
  }

  ProcessSpec {
    command = List.copyOf(command);
    environment = Map.copyOf(environment);
    files = Map.copyOf(files);
    cleanupCommand = List.copyOf(cleanupCommand);
  }
}
