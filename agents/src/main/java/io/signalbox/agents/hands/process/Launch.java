package io.signalbox.agents.hands.process;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Describes a process to start.
 *
 * @param command the program and its arguments, without the sandbox wrapper
 * @param environment the complete environment; nothing is inherited
 * @param files the files to create in the working directory, by name
 * @param after the command to run if the process had to be killed
 */
record Launch(
    List<String> command,
    Map<String, String> environment,
    Map<String, String> files,
    Optional<String> stdin,
    Limits limits,
    List<String> after) {
  /** The operating system limits that apply to the process. */
  enum Limits {
    ALL,
    /** For runtimes that reserve far more address space than they use. */
    ALL_BUT_MEMORY,
    /** For a container engine's client. The engine applies its own limits to the container. */
    NONE
  }

  Launch {
    command = List.copyOf(command);
    environment = Map.copyOf(environment);
    files = Map.copyOf(files);
    after = List.copyOf(after);
  }
}
