package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.bench.simulation.SimulatedMcpRequest.Kind;
import io.signalbox.bench.simulation.SimulatedMcpRequest.Response;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.runtime.run.entity.SimulatedRun;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * MCP clients that share one key switch a service on and off, so many of their wanted writes are
 * equal. They lose responses in every way, and call again until they hear of their write. Each
 * write must happen once, and no client may get another's notice.
 */
final class McpTheme implements Theme {
  /** The first two clients have sessions, and the others are stateless and name end users. */
  private static final int CLIENTS = 4;

  private static final int MAX_ATTEMPTS = 12;
  private static final Duration RETRY_DELAY = Duration.ofMillis(1500);
  private static final Pattern RUN = Pattern.compile("mcp-[0-9a-f]{32}\\.\\d+");
  private static final Pattern OPEN =
      Pattern.compile("still waits|in progress|is (running|waiting|suspended)");

  /** What a client calls. The team may use every tool whose name begins like its first one's. */
  enum Target {
    PLAIN("h-pay0-plain"),
    APPROVED("h-pay0-approved"),
    IDENTIFIED("h-pay0-identified"),
    WORKFLOW("workflow.h.switch");

    final String tool;

    Target(String tool) {
      this.tool = tool;
    }
  }

  /** How the first attempts of a write end. */
  enum Habit {
    WAITS,
    WALKS_AWAY,
    REWORDS,
    DISCONNECTS,
    RESTARTS,
    CANCELS,
    TIMES_OUT_SILENTLY,
    LOSES_NODE
  }

  /** A client wants one more effect, after those that it wanted before. */
  record Switch(int number, int client, Target target, boolean on, Habit habit)
      implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>();
    Target target = Target.values()[random.nextInt(Target.values().length)];
    int first = random.nextInt(CLIENTS);
    for (int i = random.nextInt(3, 7); i > 0; i--) {
      Habit habit =
          Habit.values()[random.nextInt(random.nextBoolean() ? 2 : Habit.values().length)];
      steps.add(
          new Switch(
              i, random.nextInt(3) == 0 ? first ^ 1 : first, target, random.nextBoolean(), habit));
      steps.add(new Step.Pause(random.nextInt(8000)));
    }
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof Switch;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Clients(cluster, world);
  }

  /** What has become of one step. */
  private static final class Write {
    final Switch step;
    final Set<String> effects = new HashSet<>();
    int attempts;
    int refusals;
    boolean isReworded;
    boolean isKnown;
    boolean hasSucceeded;

    /** The gateway cannot know that a client ignores the response on an open connection. */
    boolean hasIgnoredOutcome;

    Write(Switch step) {
      this.step = step;
    }
  }

  /** Plays the clients, their approver and their service. */
  private static final class Clients implements Player {
    private final SimulatedCluster cluster;
    private final EventQueue queue;
    private final String key;
    private final OutsideWorld world;
    private final int[] sessions = {1, 2, 0, 0};
    private final List<Write> open = new ArrayList<>();
    private final Map<String, Write> byRun = new LinkedHashMap<>();
    private final Set<Integer> haveMissed = new HashSet<>();
    private final List<Violation> violations = new ArrayList<>();

    Clients(SimulatedCluster cluster, OutsideWorld world) {
      this.world = world;
      this.cluster = cluster;
      this.queue = cluster.queue;
      this.key = world.resources().principal(0);
      List.of(Target.PLAIN, Target.APPROVED, Target.IDENTIFIED).forEach(this::defineTool);
      ObjectNode workflow = Json.object();
      workflow
          .putObject("document")
          .put("dsl", "1.0.3")
          .put("namespace", "h")
          .put("name", "switch")
          .put("version", "1.0.0");
      workflow
          .putArray("do")
          .addObject()
          .putObject("work")
          .put("call", "tool")
          .putObject("with")
          .put("tool", (queue.nextInt(2) == 0 ? Target.PLAIN : Target.APPROVED).tool)
          .put("arguments", "${ . }");
      cluster.catalog.put(new HistoryResources.Definition("workflow", "switch", workflow));
    }

    private void defineTool(Target target) {
      ObjectNode tool =
          Json.object()
              .put("kind", "http")
              .put("description", "Switches.")
              .put("risk", "write")
              .put("timeout", "PT10S")
              .put("onUnknownOutcome", "idempotent");
      tool.putObject("config").put("method", "post").put("url", "http://127.0.0.1:1");
      if (target != Target.PLAIN) {
        tool.putArray("approvers").add("role:admin");
      }
      if (target == Target.IDENTIFIED) {
        tool.putObject("action").putArray("identity").add("/ticket");
      }
      cluster.catalog.put(new HistoryResources.Definition("tool", target.tool, tool));
      cluster.serve(
          target.tool,
          call -> {
            writeOf(call.run().id()).effects.add(call.key());
            world.recordEffect(call.key());
            return new OutsideWorld.ServiceAnswer(
                200, Json.object(), Duration.ofMillis(queue.nextInt(4000)));
          });
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      Write write = new Write((Switch) step);
      open.add(write);
      findNext(write).filter(write::equals).ifPresent(this::attempt);
      replyTo.accept(new Reply(Status.ACCEPTED, "", ""));
    }

    private Optional<Write> findNext(Write ofClient) {
      return open.stream().filter(it -> it.step.client() == ofClient.step.client()).findFirst();
    }

    private void attempt(Write write) {
      Switch step = write.step;
      Principal caller = cluster.catalog.authenticate(key, Set.of());
      ObjectNode arguments = Json.object().put("on", step.on()).put("reworded", write.isReworded);
      if (sessions[step.client()] == 0) {
        caller = caller.with(caller.membership().forEndUser("customer" + step.client()));
      } else {
        arguments.put("service", step.client());
      }
      if (step.target() == Target.IDENTIFIED) {
        arguments.put("ticket", step.number());
      }
      AtomicBoolean waits = new AtomicBoolean(true);
      var request =
          new SimulatedMcpRequest(
              cluster,
              caller,
              sessions[step.client()],
              step.target().tool,
              arguments,
              it -> {
                if (waits.getAndSet(false)) {
                  onResponse(write, it);
                } else if (step.habit() == Habit.TIMES_OUT_SILENTLY
                    && it.kind() != Kind.NOT_DONE_YET) {
                  write.hasIgnoredOutcome |= !write.isKnown;
                }
              });
      byRun.put(request.ownRun(), write);
      queue.note(() -> "%s calls as %s with %s".formatted(step, request.ownRun(), arguments));
      request.send();
      if (++write.attempts <= 2 && step.habit().compareTo(Habit.DISCONNECTS) >= 0) {
        queue.within(
            queue.nextInt(2) == 0 ? 20 : 1000,
            () -> {
              if (!(step.habit() == Habit.TIMES_OUT_SILENTLY && write.attempts > 1)
                  && waits.getAndSet(false)) {
                leave(write, request);
              }
            });
      }
    }

    private void leave(Write write, SimulatedMcpRequest request) {
      int client = write.step.client();
      queue.note(() -> "The client leaves " + request.ownRun());
      haveMissed.add(client);
      switch (write.step.habit()) {
        case CANCELS -> {
          request.cancel(() -> retry(write));
          return;
        }
        case DISCONNECTS -> request.disconnect();
        case RESTARTS -> {
          request.disconnect();
          sessions[client] += sessions[client] == 0 ? 0 : 2;
        }
        case LOSES_NODE -> request.kill();
        case WAITS, WALKS_AWAY, REWORDS, TIMES_OUT_SILENTLY -> {}
      }
      retry(write);
    }

    private void onResponse(Write write, Response response) {
      queue.note(() -> write.step + " gets " + response);
      boolean isOwn = writeOf(response.run()).equals(write);
      boolean isDone =
          switch (response.kind()) {
            case SUCCESS, FAILURE -> {
              write.hasSucceeded =
                  response.kind() == Kind.SUCCESS && (isOwn || !response.labelled());
              yield isOwn || !response.labelled();
            }
            case NOT_SENT -> onNotice(write, response.text());
            case NOT_DONE_YET -> {
              queue.within(1000, () -> approve(response.run()));
              write.isReworded |=
                  isOwn && write.step.habit() == Habit.REWORDS && write.attempts == 1;
              yield isOwn && write.step.habit() == Habit.WALKS_AWAY;
            }
            case TIMEOUT -> false;
          };
      if (response.kind() != Kind.SUCCESS) {
        haveMissed.add(write.step.client());
      }
      if (isDone) {
        finish(write);
      } else {
        retry(write);
      }
    }

    /** Returns whether the client has heard enough of its write to stop calling. */
    private boolean onNotice(Write write, String text) {
      List<Write> named = RUN.matcher(text).results().map(it -> writeOf(it.group())).toList();
      boolean isOpen = OPEN.matcher(text).find();
      if (named.stream().anyMatch(it -> it.step.client() != write.step.client())) {
        report(Violation.Rule.NOTHING_WITHOUT_PERMISSION, "notice-of-another-client", write, text);
      }
      if (!haveMissed.contains(write.step.client())
          || (write.step.target() == Target.IDENTIFIED && !named.stream().allMatch(write::equals))
          || (!isOpen && ++write.refusals > byRun.size() - write.attempts + 1)) {
        report(Violation.Rule.NOTHING_LOST, "wanted-write-refused", write, text);
      }
      write.isKnown |= named.contains(write);
      boolean mayBeOwn =
          named.contains(write) || named.isEmpty() || text.contains("another session");
      return mayBeOwn
          && (!isOpen
              || write.isReworded
              || text.contains("succeeded")
              || text.contains("unknown"));
    }

    private void approve(String id) {
      SimulatedRun run = cluster.run(id);
      for (TaskExecution task : run.state().live().values()) {
        if (task.work() instanceof TaskState.Approving(ApprovalView it)) {
          Principal approver =
              cluster.catalog.authenticate(SimulatedGateway.ADMINISTRATOR, Set.of("admin"));
          run.ask(
              new RunInput.Decided(
                  it.id(),
                  "approve",
                  approver,
                  Optional.empty(),
                  Optional.empty(),
                  it.argumentsHash(),
                  Optional.empty(),
                  Optional.of(it.requestedAt())),
              _ -> {});
        }
      }
    }

    private void retry(Write write) {
      if (write.attempts < MAX_ATTEMPTS) {
        queue.after(RETRY_DELAY, () -> attempt(write));
      } else {
        finish(write);
      }
    }

    private void finish(Write write) {
      queue.within(
          6000,
          () -> {
            open.remove(write);
            findNext(write).ifPresent(this::attempt);
          });
    }

    private Write writeOf(String run) {
      return Objects.requireNonNull(byRun.get(run));
    }

    private void report(Violation.Rule rule, String name, Write write, String detail) {
      violations.add(new Violation(rule, name, write.step + ": " + detail));
    }

    @Override
    public boolean settle() {
      return open.isEmpty();
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      for (Write write : new LinkedHashSet<>(byRun.values())) {
        if (write.hasSucceeded && write.effects.isEmpty()) {
          report(
              Violation.Rule.NOTHING_LOST,
              "write-swallowed",
              write,
              "It got a success without an effect or a label.");
        } else if (write.effects.size() > (write.hasIgnoredOutcome ? 2 : 1)) {
          report(
              Violation.Rule.NOTHING_TWICE,
              "write-repeated",
              write,
              "It has the effects " + write.effects + ".");
        }
      }
      return violations;
    }
  }
}
