package io.signalbox.agents.hands.process;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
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
public final class ProcessHand implements Hand {
  /**
   * The part of the lease that remains when the process is killed, so that the outcome reaches the
   * run in time.
   */
  private static final Duration SLACK = Duration.ofSeconds(5);

  private static final Duration COME_BACK = Duration.ofSeconds(2);
  private static final int TOLD = 500;

  /** The exit codes with which a shell reports SIGKILL, SIGXCPU and SIGXFSZ. */
  private static final Set<Integer> BY_LIMITS = Set.of(128 + 9, 128 + 24, 128 + 25);

  private final ProcessSettings settings;
  private final InstantSource clock;
  private final Semaphore free;
  private final AtomicBoolean proven = new AtomicBoolean();

  public ProcessHand(ProcessSettings settings, InstantSource clock) {
    this.settings = settings;
    this.clock = clock;
    this.free = new Semaphore(settings.limits().atOnce());
  }

  @Override
  public Outcome send(Perform order) throws Setback {
    Launch launch = Launches.of(settings, order.key(), order.arguments());
    if (!free.tryAcquire()) {
      throw Setback.failed(
              "communication",
              503,
              "This node is running too many processes. Retry later or raise"
                  + " signalbox.agents.hands.processes.limits.at-once.",
              Optional.of(COME_BACK))
          .withCode(ErrorCode.OVERLOADED);
    }
    try (Workplace place = Workplace.open(settings.folder(), launch.files(), settings.user())) {
      Duration time = Duration.between(clock.instant(), order.leaseUntil()).minus(SLACK);
      if (!time.isPositive()) {
        throw Setback.late();
      }
      if (launch.limits() != Launch.Limits.NONE) {
        prove();
      }
      return told(order, Run.of(settings, launch, place, time), time);
    } catch (IOException e) {
      throw Setback.failed("runtime", 500, "The process cannot be started: " + e.getMessage())
          .withCode(ErrorCode.PROCESS_FAILED);
    } finally {
      free.release();
    }
  }

  /** Tests the sandbox once, so that a broken sandbox is not reported as a failing command. */
  private void prove() throws Setback, IOException {
    if (proven.get()) {
      return;
    }
    try (Workplace place = Workplace.open(settings.folder(), Map.of(), settings.user())) {
      Launch nothing =
          new Launch(
              List.of("true"), Map.of(), Map.of(), Optional.empty(), Launch.Limits.ALL, List.of());
      Run.Ended ended = Run.of(settings, nothing, place, SLACK);
      if (ended.code() != 0) {
        throw Setback.failed(
                "runtime",
                500,
                "Processes cannot be sandboxed on this node. Check"
                    + " signalbox.agents.hands.processes. The error was: "
                    + tail(ended.stderr()))
            .withCode(ErrorCode.PROCESS_FAILED);
      }
      proven.set(true);
    }
  }

  private static Outcome told(Perform order, Run.Ended ended, Duration time) throws Setback {
    String returns = order.arguments().path("return").asText("stdout");
    boolean asked = returns.equals("code") || returns.equals("all");
    switch (ended.how()) {
      case LATE -> throw killed(order, "timeout", 408, "killed after " + time.toSeconds() + " s");
      case FLOODING ->
          throw killed(order, "runtime", 500, "killed because it produced too much output");
      case STOPPED ->
          throw killed(order, "communication", 503, "killed because the gateway is stopping");
      case BY_ITSELF -> {
        if (!asked && BY_LIMITS.contains(ended.code())) {
          throw killed(
              order, "runtime", 500, "killed at one of its limits, with exit code " + ended.code());
        }
      }
    }
    if (ended.code() != 0 && !asked) {
      throw Setback.failed(
              "runtime",
              500,
              "The process ended with " + ended.code() + ": " + tail(ended.stderr()))
          .withCode(ErrorCode.PROCESS_FAILED);
    }
    return Done.with(
        switch (returns) {
          case "stdout" -> TextNode.valueOf(ended.stdout());
          case "stderr" -> TextNode.valueOf(ended.stderr());
          case "code" -> IntNode.valueOf(ended.code());
          case "all" ->
              Json.object()
                  .put("code", ended.code())
                  .put("stdout", ended.stdout())
                  .put("stderr", ended.stderr());
          default -> NullNode.getInstance();
        });
  }

  /** A killed process may have done part of its work, so its outcome is unknown. */
  private static Setback killed(Perform order, String kind, int status, String how) {
    var error =
        Setback.error(kind, status, "The process was " + how + ".")
            .withCode(ErrorCode.PROCESS_FAILED);
    return new Setback(Stake.of(true, order).outcome(new Ending.Broken(error)));
  }

  private static String tail(String text) {
    return text.length() <= TOLD ? text : "..." + text.substring(text.length() - TOLD);
  }
}
