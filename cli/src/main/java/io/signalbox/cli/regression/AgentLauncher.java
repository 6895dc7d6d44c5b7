package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.TerminalWriter;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs the user's command in replay jobs. It can run several at once. */
final class AgentLauncher {
  private static final Pattern EMBEDDED_PLACEHOLDER = Pattern.compile("(?<!\\$)\\{(job|task)}");

  private final GatewayClient gateway;
  private final List<String> command;
  private final ReplayCliOptions options;
  private final Set<AgentProcess> running = ConcurrentHashMap.newKeySet();
  private final Set<Path> files = ConcurrentHashMap.newKeySet();
  private boolean isStopped;

  /**
   * How a command ended.
   *
   * @param problems the reasons why the replay cannot pass, whatever its effects were
   * @param result the content of the result file, if the command wrote one
   */
  record AgentExit(OptionalInt code, List<String> problems, Optional<JsonNode> result) {}

  /** Where the command's output goes, and whether the command reads the CLI's standard input. */
  record AgentStreams(Consumer<String> out, Consumer<String> err, boolean inheritsInput) {}

  AgentLauncher(GatewayClient gateway, List<String> command, ReplayCliOptions options) {
    this.gateway = gateway;
    this.command = List.copyOf(command);
    this.options = options;
    command.stream()
        .filter(it -> EMBEDDED_PLACEHOLDER.matcher(it).find() && !it.matches("\\{(job|task)}"))
        .forEach(
            it ->
                TerminalWriter.warn(
                    "The argument %s is passed as it is. {job} and {task} are replaced only as whole arguments."
                        .formatted(DisplayFormat.truncate(it, 80))));
  }

  /** Runs the command to its end. Fails if the command cannot be started. */
  AgentExit run(OpenedReplay replay, AgentStreams streams) throws CliException {
    try {
      if (options.isDirect()) {
        String key = gateway.key().orElse("");
        return run(new AgentEnvironment(replay, gateway.url(), key, false), streams);
      }
      try (ReplayProxy proxy = new ReplayProxy(gateway, replay, options.timeout())) {
        AgentExit exit = run(new AgentEnvironment(replay, proxy.url(), proxy.key(), true), streams);
        List<String> problems = new ArrayList<>(exit.problems());
        if (!problems.isEmpty()) {
          proxy.lastRejection().ifPresent(problems::add);
        }
        for (String request : proxy.refusedWrites()) {
          problems.add(
              "The command sent " + request + ", which is outside the job and was refused.");
        }
        return new AgentExit(exit.code(), problems, exit.result());
      }
    } catch (IOException e) {
      // The JDK wraps the system's message in one that repeats the command and has an error number.
      String cause =
          String.valueOf(e.getMessage())
              .replaceFirst("(?s).*error[=:] ?\\d+,? \\(?([^)]*).*", "$1");
      String message = "Cannot run \"" + command.getFirst() + "\": " + cause + ".";
      throw CliException.local(message, "Check the command after --. It is run without a shell.");
    }
  }

  private AgentExit run(AgentEnvironment environment, AgentStreams streams)
      throws IOException, CliException {
    ProcessBuilder builder = new ProcessBuilder(arguments(environment.replay()));
    Map<String, String> variables = builder.environment();
    Map<String, String> changed = environment.apply(System.getenv(), gateway.url(), gateway.key());
    variables.keySet().removeIf(name -> !changed.containsKey(name));
    changed.forEach(
        (name, value) -> {
          // A variable that is not set again keeps its bytes, even if they are not valid text.
          if (!value.equals(variables.get(name))) {
            variables.put(name, value);
          }
        });
    Path task = createFile(environment.replay().task());
    Path result = createFile("");
    variables.put("SIGNALBOX_TASK_FILE", task.toString());
    variables.put("SIGNALBOX_RESULT_FILE", result.toString());
    try {
      AgentProcess process = start(builder, streams);
      OptionalInt code = process.await(options.timeout());
      running.remove(process);
      return exit(code, result);
    } finally {
      delete(task);
      delete(result);
    }
  }

  /** Only a whole argument is replaced, so a task never becomes part of a shell script. */
  private List<String> arguments(OpenedReplay replay) throws CliException {
    if (command.contains("{task}") && !AgentEnvironment.fitsInVariable(replay.task())) {
      throw CliException.local(
          "The task of " + replay.job() + " is too long for an argument, or has a NUL character.",
          "Let the command read the file that SIGNALBOX_TASK_FILE names.");
    }
    Map<String, String> values = Map.of("{job}", replay.job(), "{task}", replay.task());
    List<String> arguments = new ArrayList<>(command.subList(0, 1));
    command.stream().skip(1).forEach(it -> arguments.add(values.getOrDefault(it, it)));
    return arguments;
  }

  private synchronized AgentProcess start(ProcessBuilder builder, AgentStreams streams)
      throws IOException {
    if (isStopped) {
      throw new IOException("The CLI is stopping");
    }
    if (streams.inheritsInput()) {
      builder.redirectInput(ProcessBuilder.Redirect.INHERIT);
    }
    Process started = builder.start();
    started.getOutputStream().close();
    AgentProcess process = new AgentProcess(started, streams.out(), streams.err());
    running.add(process);
    return process;
  }

  private AgentExit exit(OptionalInt code, Path resultFile) {
    Duration timeout = options.timeout();
    List<String> problems = new ArrayList<>();
    if (code.isEmpty()) {
      String problem =
          "The command was stopped after " + timeout.toSeconds() + " s. Raise --timeout if needed.";
      problems.add(problem);
    } else if (code.getAsInt() != 0) {
      problems.add("The command exited with " + code.getAsInt() + ".");
    }
    try {
      String text = InputReader.readFile(resultFile);
      return new AgentExit(
          code, problems, text.isBlank() ? Optional.empty() : Optional.of(jsonOrText(text)));
    } catch (CliException unreadable) {
      problems.add("The result file is unusable: " + unreadable.summary());
      return new AgentExit(code, problems, Optional.empty());
    }
  }

  private static JsonNode jsonOrText(String text) {
    try {
      return CliJson.parse(text, "The result");
    } catch (CliException notJson) {
      return TextNode.valueOf(text.stripTrailing());
    }
  }

  private Path createFile(String content) throws IOException {
    Path file = Files.createTempFile("signalbox-replay", ".txt");
    files.add(file);
    return Files.write(file, content.getBytes(StandardCharsets.UTF_8));
  }

  private void delete(Path file) {
    if (file.toFile().delete()) {
      files.remove(file);
    }
  }

  /** Stops the running commands, and starts no further one. */
  void stop() {
    synchronized (this) {
      isStopped = true;
    }
    running.parallelStream().forEach(AgentProcess::stop);
    files.forEach(this::delete);
  }

  /** A running command whose output is passed on line by line, and which ends with its children. */
  private static final class AgentProcess {
    private static final int MAX_LINE_LENGTH = 16_384;
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final Process process;
    private final List<Thread> readers;

    AgentProcess(Process process, Consumer<String> out, Consumer<String> err) {
      this.process = process;
      readers = List.of(read(process.getInputStream(), out), read(process.getErrorStream(), err));
    }

    /** Returns the exit code, or nothing if the command was stopped after the timeout. */
    OptionalInt await(Duration timeout) {
      boolean hasExited = hasExitedWithin(timeout);
      if (!hasExited) {
        stop();
      }
      try {
        for (Thread reader : readers) {
          // A child in the background can keep the pipe open.
          reader.join(GRACE);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      return hasExited ? OptionalInt.of(process.exitValue()) : OptionalInt.empty();
    }

    /** Sends SIGTERM to the command and its descendants, and then SIGKILL to those that remain. */
    void stop() {
      List<ProcessHandle> tree =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      tree.forEach(ProcessHandle::destroy);
      hasExitedWithin(GRACE);
      var processes = tree.stream().flatMap(it -> Stream.concat(Stream.of(it), it.descendants()));
      processes.toList().forEach(ProcessHandle::destroyForcibly);
    }

    private boolean hasExitedWithin(Duration timeout) {
      try {
        return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return false;
      }
    }

    /** Reading a pipe blocks its carrier thread, so each pipe gets a platform thread. */
    private static Thread read(InputStream pipe, Consumer<String> lines) {
      return Thread.ofPlatform().daemon().start(() -> copyLines(pipe, lines));
    }

    private static void copyLines(InputStream pipe, Consumer<String> lines) {
      StringBuilder line = new StringBuilder();
      try (Reader reader =
          new BufferedReader(new InputStreamReader(pipe, StandardCharsets.UTF_8))) {
        for (int next = reader.read(); next >= 0; next = reader.read()) {
          if (next != '\n') {
            line.append(next == '\t' ? "    " : Character.toString(next));
          }
          if (next == '\n' || line.length() >= MAX_LINE_LENGTH) {
            lines.accept(line.toString().replaceFirst("\r$", ""));
            line.setLength(0);
          }
        }
      } catch (IOException closed) {
        line.append(" (The rest of the output cannot be read.)");
      }
      if (!line.isEmpty()) {
        lines.accept(line.toString());
      }
    }
  }
}
