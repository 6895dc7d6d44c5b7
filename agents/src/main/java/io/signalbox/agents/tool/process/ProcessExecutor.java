package io.signalbox.agents.tool.process;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Executes the DSL's {@code run} task for a shell command, a script or a container. The process has
 * its own directory, only the environment it was given, and resource limits. It is killed with all
 * its descendants when it times out.
 */
public final class ProcessExecutor implements ToolExecutor {
  /**
   * The part of the lease that remains when the process is killed, so that the outcome reaches the
   * run in time.
   */
  private static final Duration LEASE_MARGIN = Duration.ofSeconds(5);

  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);
  private static final int MAX_ERROR_LENGTH = 500;

  /** The exit codes with which a shell reports SIGKILL, SIGXCPU and SIGXFSZ. */
  private static final Set<Integer> LIMIT_EXIT_CODES = Set.of(128 + 9, 128 + 24, 128 + 25);

  private final Platform platform;
  private final ProcessSettings settings;
  private final InstantSource clock;
  private final Semaphore permits;
  private final AtomicBoolean sandboxVerified = new AtomicBoolean();

  public ProcessExecutor(ProcessSettings settings, InstantSource clock) {
    this(Platform.current(), settings, clock);
  }

  ProcessExecutor(Platform platform, ProcessSettings settings, InstantSource clock) {
    this.platform = platform;
    this.settings = settings;
    this.clock = clock;
    this.permits = new Semaphore(settings.limits().maxConcurrent());
  }

  @Override
  public Outcome send(Perform call) throws CallException {
    ProcessSpec spec = ProcessSpecParser.parse(settings, call.key(), call.arguments());
    if (!permits.tryAcquire()) {
      String detail =
          "This node is running too many processes. Retry later or raise"
              + " signalbox.agents.tools.processes.limits.max-concurrent.";
      throw CallException.failed("communication", 503, detail, Optional.of(RETRY_AFTER))
          .withCode(ErrorCode.OVERLOADED);
    }
    try (ProcessDirectory directory =
        ProcessDirectory.create(settings.folder(), spec.files(), settings.user())) {
      Duration timeout = Duration.between(clock.instant(), call.leaseUntil()).minus(LEASE_MARGIN);
      if (!timeout.isPositive()) {
        throw CallException.leaseExpired();
      }
      if (spec.limits() != ProcessSpec.LimitScope.NONE) {
        verifySandbox();
      }
      return toOutcome(
          call, ProcessRunner.execute(platform, settings, spec, directory, timeout), timeout);
    } catch (IOException e) {
      throw failure("The process cannot be started: " + e.getMessage());
    } finally {
      permits.release();
    }
  }

  private static CallException failure(String detail) {
    return CallException.failed("runtime", 500, detail).withCode(ErrorCode.PROCESS_FAILED);
  }

  /** Tests the sandbox once, so that a broken sandbox is not reported as a failing command. */
  private void verifySandbox() throws CallException, IOException {
    if (sandboxVerified.get()) {
      return;
    }
    try (ProcessDirectory directory =
        ProcessDirectory.create(settings.folder(), Map.of(), settings.user())) {
      var command = List.of("true");
      var noOp =
          new ProcessSpec(
              command, Map.of(), Map.of(), Optional.empty(), ProcessSpec.LimitScope.ALL, List.of());
      ProcessRunner.Result result =
          ProcessRunner.execute(platform, settings, noOp, directory, LEASE_MARGIN);
      if (result.code() != 0) {
        throw failure(
            "Processes cannot be sandboxed on this node. Check"
                + " signalbox.agents.tools.processes. The error was: "
                + tail(result.stderr()));
      }
      sandboxVerified.set(true);
    }
  }

  private static Outcome toOutcome(Perform call, ProcessRunner.Result result, Duration timeout)
      throws CallException {
    String returns = call.arguments().path("return").asText("stdout");
    boolean returnsExitCode = returns.equals("code") || returns.equals("all");
    switch (result.termination()) {
      case LATE -> throw killed(call, "timeout", 408, "killed after " + timeout.toSeconds() + " s");
      case FLOODING ->
          throw killed(call, "runtime", 500, "killed because it produced too much output");
      case STOPPED ->
          throw killed(call, "communication", 503, "killed because the gateway is stopping");
      case BY_ITSELF -> {
        if (!returnsExitCode && LIMIT_EXIT_CODES.contains(result.code())) {
          throw killed(
              call, "runtime", 500, "killed at one of its limits, with exit code " + result.code());
        }
      }
    }
    if (result.code() != 0 && !returnsExitCode) {
      throw failure("The process ended with " + result.code() + ": " + tail(result.stderr()));
    }
    return ToolOutcomes.succeeded(
        switch (returns) {
          case "stdout" -> TextNode.valueOf(result.stdout());
          case "stderr" -> TextNode.valueOf(result.stderr());
          case "code" -> IntNode.valueOf(result.code());
          case "all" ->
              Json.object()
                  .put("code", result.code())
                  .put("stdout", result.stdout())
                  .put("stderr", result.stderr());
          default -> NullNode.getInstance();
        });
  }

  /** A killed process may have done part of its work, so its outcome is unknown. */
  private static CallException killed(Perform call, String kind, int status, String reason) {
    var error =
        CallException.error(kind, status, "The process was " + reason + ".")
            .withCode(ErrorCode.PROCESS_FAILED);
    return new CallException(
        OutcomeClassifier.of(true, call).classify(new CallEnding.ServerError(error)));
  }

  private static String tail(String text) {
    return text.length() <= MAX_ERROR_LENGTH
        ? text
        : "..." + text.substring(text.length() - MAX_ERROR_LENGTH);
  }

  /** Converts the DSL's {@code run} task into the description of a process. This class is pure. */
  static final class ProcessSpecParser {
    /** Exposes the arguments as variables of the script. */
    private static final String PYTHON_BOOTSTRAP =
        "import json,runpy;runpy.run_path('script.py',"
            + "init_globals=json.load(open('arguments.json',encoding='utf-8')),run_name='__main__')";

    private static final String NODE_BOOTSTRAP =
        "Object.assign(globalThis,JSON.parse(require('fs').readFileSync('arguments.json','utf8')));"
            + "process.argv.splice(1,0,'script.js');require('./script.js')";

    static ProcessSpec parse(ProcessSettings settings, String key, JsonNode options)
        throws CallException {
      String kind = options.path("process").asText();
      if (!settings.kinds().contains(kind)) {
        throw CallException.forbidden(
            "Processes of kind '" + kind + "' are not allowed on this node.");
      }
      return switch (kind) {
        case "shell" ->
            new ProcessSpec(
                shell(options),
                environment(settings, options),
                Map.of(),
                stdin(options),
                ProcessSpec.LimitScope.ALL,
                List.of());
        case "script:python" ->
            script(settings, options, "python", "script.py", List.of("-I", "-c", PYTHON_BOOTSTRAP));
        case "script:js" -> {
          var flags = List.of(heapOption(settings), "-e", NODE_BOOTSTRAP, "--");
          yield script(settings, options, "js", "script.js", flags);
        }
        default -> ContainerCommandLine.of(engine(settings), key, options);
      };
    }

    private static ProcessSettings.ContainerEngine engine(ProcessSettings settings)
        throws CallException {
      if (settings.container().isEmpty()) {
        throw CallException.forbidden("Containers are not allowed on this node.");
      }
      return settings.container().get();
    }

    /**
     * Passes the arguments as positional parameters, so that the shell never interprets them. The
     * command refers to the elements of a list itself. A map, which the DSL used before 1.0.3, is
     * appended to the command.
     */
    static List<String> shell(JsonNode options) {
      List<String> arguments = arguments(options.path("arguments"));
      String line = options.path("command").asText();
      boolean appendArguments = !options.path("arguments").isArray() && !arguments.isEmpty();
      List<String> command =
          new ArrayList<>(List.of("sh", "-c", appendArguments ? line + " \"$@\"" : line, "sh"));
      command.addAll(arguments);
      return command;
    }

    private static ProcessSpec script(
        ProcessSettings settings, JsonNode with, String language, String file, List<String> options)
        throws CallException {
      String interpreter = settings.interpreters().getOrDefault(language, language);
      List<String> command = new ArrayList<>(List.of(interpreter));
      command.addAll(options);
      JsonNode arguments = with.path("arguments");
      if (arguments.isArray()) {
        command.addAll(arguments(arguments));
      }
      String json = arguments.isObject() ? arguments.toString() : "{}";
      var variables = environment(settings, with);
      var files = Map.of(file, with.path("code").asText(), "arguments.json", json);
      var input = stdin(with);
      boolean isNode = language.equals("js");
      var limits = isNode ? ProcessSpec.LimitScope.ALL_BUT_MEMORY : ProcessSpec.LimitScope.ALL;
      return new ProcessSpec(command, variables, files, input, limits, List.of());
    }

    private static String heapOption(ProcessSettings settings) {
      return "--max-old-space-size=" + Math.max(16, settings.limits().memory() >> 20);
    }

    /**
     * Converts {@code name: value} to {@code name=value}. A name without a value is passed alone.
     */
    static List<String> arguments(JsonNode values) {
      List<String> arguments = new ArrayList<>();
      if (values.isArray()) {
        values.forEach(it -> arguments.add(text(it)));
      } else {
        values.forEachEntry(
            (name, it) -> arguments.add(it.isNull() ? name : name + "=" + text(it)));
      }
      return arguments;
    }

    static Map<String, String> environment(ProcessSettings settings, JsonNode options)
        throws CallException {
      Map<String, String> environment = new HashMap<>();
      environment.put("PATH", settings.path());
      environment.put("LANG", "C.UTF-8");
      environment.putAll(pairs(options.path("environment"), "environment"));
      return environment;
    }

    static Map<String, String> pairs(JsonNode values, String field) throws CallException {
      Map<String, String> pairs = new HashMap<>();
      for (Map.Entry<String, JsonNode> it : values.properties()) {
        if (it.getKey().isEmpty()
            || it.getKey().indexOf('=') >= 0
            || it.getKey().indexOf('\0') >= 0) {
          throw CallException.invalid("/" + field + ": '" + it.getKey() + "' is not a valid name");
        }
        pairs.put(it.getKey(), text(it.getValue()));
      }
      return pairs;
    }

    static Optional<String> stdin(JsonNode options) {
      JsonNode stdin = options.path("stdin");
      return stdin.isMissingNode() || stdin.isNull() ? Optional.empty() : Optional.of(text(stdin));
    }

    private static String text(JsonNode value) {
      return value.isTextual() ? value.textValue() : value.toString();
    }

    /**
     * Builds the command line that runs a container with docker, podman or a compatible engine. The
     * container has no privileges, has resource limits, and has a name by which it can be killed.
     * This class is pure.
     */
    private static final class ContainerCommandLine {
      static ProcessSpec of(ProcessSettings.ContainerEngine engine, String key, JsonNode options)
          throws CallException {
        String image = options.path("image").asText();
        if (!image.matches("[A-Za-z0-9][A-Za-z0-9._/:@-]{0,255}")) {
          throw CallException.invalid("/image: '" + image + "' is not a valid image name");
        }
        String name =
            options.path("name").asText("signalbox-" + key.replaceAll("[^A-Za-z0-9_.-]", "-"));
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9_.-]{0,127}")) {
          throw CallException.invalid("/name: '" + name + "' is not a valid container name");
        }
        List<String> line = new ArrayList<>(engine.command());
        line.add("run");
        if (!options.path("lifetime").path("cleanup").asText("always").equals("never")) {
          line.add("--rm");
        }
        if (options.has("pullPolicy")) {
          String policy = options.path("pullPolicy").asText();
          line.addAll(List.of("--pull", policy.equals("ifNotPresent") ? "missing" : policy));
        }
        line.addAll(List.of("--name", name, "--label", "signalbox.key=" + key));
        line.addAll(List.of("--network", engine.network(), "--memory", engine.memory()));
        line.addAll(List.of("--cpus", engine.cpus()));
        line.addAll(List.of("--pids-limit", Integer.toString(engine.processes())));
        line.addAll(List.of("--cap-drop", "ALL", "--security-opt", "no-new-privileges"));
        if (ProcessSpecParser.stdin(options).isPresent()) {
          line.add("--interactive");
        }
        new TreeMap<>(ProcessSpecParser.pairs(options.path("environment"), "environment"))
            .forEach((n, value) -> line.addAll(List.of("--env", n + "=" + value)));
        addVolumes(engine, options.path("volumes"), line);
        addPorts(engine, options.path("ports"), line);
        line.add(image);
        addCommand(options, line);
        List<String> kill = new ArrayList<>(engine.command());
        kill.addAll(List.of("kill", name));
        var input = ProcessSpecParser.stdin(options);
        return new ProcessSpec(
            line, engine.environment(), Map.of(), input, ProcessSpec.LimitScope.NONE, kill);
      }

      private static void addCommand(JsonNode options, List<String> line) {
        line.addAll(
            options.path("command").isTextual()
                ? ProcessSpecParser.shell(options)
                : ProcessSpecParser.arguments(options.path("arguments")));
      }

      private static void addVolumes(
          ProcessSettings.ContainerEngine engine, JsonNode volumes, List<String> line)
          throws CallException {
        for (Map.Entry<String, JsonNode> it : volumes.properties()) {
          Path host = Path.of(it.getKey()).normalize();
          boolean allowed =
              host.isAbsolute()
                  && engine.volumes().stream().map(Path::of).anyMatch(host::startsWith);
          if (!allowed || it.getKey().indexOf(':') >= 0) {
            throw CallException.forbidden(
                "/volumes: %s is not below a folder that may be mounted (signalbox.agents.tools.processes.container.volumes)"
                    .formatted(it.getKey()));
          }
          line.addAll(List.of("--volume", host + ":" + it.getValue().asText()));
        }
      }

      private static void addPorts(
          ProcessSettings.ContainerEngine engine, JsonNode ports, List<String> line)
          throws CallException {
        if (!ports.isEmpty() && !engine.ports()) {
          throw CallException.forbidden(
              "/ports: containers may not open ports"
                  + " (signalbox.agents.tools.processes.container.ports)");
        }
        for (Map.Entry<String, JsonNode> it : ports.properties()) {
          if (!(it.getKey() + ":" + it.getValue().asText()).matches("[0-9]{1,5}:[0-9]{1,5}")) {
            throw CallException.invalid(
                "/ports: " + it.getKey() + " must be a number, and its value too");
          }
          line.addAll(
              List.of("--publish", "127.0.0.1:" + it.getKey() + ":" + it.getValue().asText()));
        }
      }
    }
  }
}
