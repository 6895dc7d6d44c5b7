package io.signalbox.agents.tool.process;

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
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
      throw CallException.failed(
              "communication",
              503,
              "This node is running too many processes. Retry later or raise"
                  + " signalbox.agents.tools.processes.limits.max-concurrent.",
              Optional.of(RETRY_AFTER))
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
      throw CallException.failed("runtime", 500, "The process cannot be started: " + e.getMessage())
          .withCode(ErrorCode.PROCESS_FAILED);
    } finally {
      permits.release();
    }
  }

  /** Tests the sandbox once, so that a broken sandbox is not reported as a failing command. */
  private void verifySandbox() throws CallException, IOException {
    if (sandboxVerified.get()) {
      return;
    }
    try (ProcessDirectory directory =
        ProcessDirectory.create(settings.folder(), Map.of(), settings.user())) {
      ProcessSpec noOp =
          new ProcessSpec(
              List.of("true"),
              Map.of(),
              Map.of(),
              Optional.empty(),
              ProcessSpec.LimitScope.ALL,
              List.of());
      ProcessRunner.Result result =
          ProcessRunner.execute(platform, settings, noOp, directory, LEASE_MARGIN);
      if (result.code() != 0) {
        throw CallException.failed(
                "runtime",
                500,
                "Processes cannot be sandboxed on this node. Check"
                    + " signalbox.agents.tools.processes. The error was: "
                    + tail(result.stderr()))
            .withCode(ErrorCode.PROCESS_FAILED);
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
      throw CallException.failed(
              "runtime",
              500,
              "The process ended with " + result.code() + ": " + tail(result.stderr()))
          .withCode(ErrorCode.PROCESS_FAILED);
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
}
