package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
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
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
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
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * MCP clients that share one key switch a service on and off, so many of their wanted writes are
 * equal. They lose responses in every way, and call again until they hear of their write. Each
 * write must happen once unless a reviewer was warned, no wanted write may be refused, and no
 * client may get another's notice.
 */
final class McpTheme implements Theme {
  /** The first two clients have sessions, and the others are stateless and name end users. */
  private static final int CLIENTS = 4;

  private static final int MAX_WRITES = 6;
  private static final int MAX_ATTEMPTS = 12;
  private static final Duration RETRY_DELAY = Duration.ofMillis(1500);
  private static final Pattern RUN = Pattern.compile("mcp-[0-9a-f]{32}\\.\\d+");
  private static final Pattern OPEN =
      Pattern.compile("still waits|in progress|is (running|waiting|suspended)");

  /** What a client calls. The team may use every tool whose name begins like its first one's. */
  enum Target {
    PLAIN("h-pay0-plain"),
    /** Both sessions switch the same service, so their calls can be equal. */
    SHARED("h-pay0-shared"),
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
    /** It walks away, and opens a new session for its next write. */
    MOVES_ON,
    REWORDS,
    DISCONNECTS,
    RESTARTS,
    /** It calls again in a new session before its old connection has closed. */
    RECONNECTS,
    CANCELS,
    TIMES_OUT_SILENTLY,
    LOSES_NODE
  }

  /** A client wants one more effect, after those that it wanted before. */
  record Switch(int number, int client, Target target, boolean on, Habit habit)
      implements Step.Themed {}

  /** A standing grant for the approved tool begins or ends. */
  record Grant(boolean begins) implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>();
    Target target = Target.values()[random.nextInt(Target.values().length)];
    int first = random.nextInt(CLIENTS);
    for (int i = random.nextInt(3, MAX_WRITES + 1); i > 0; i--) {
      Habit habit =
          Habit.values()[random.nextInt(random.nextBoolean() ? 4 : Habit.values().length)];
      if (target == Target.SHARED) {
        // A new session cannot be told from the other client, which may have had its notice.
        boolean changesSession = habit == Habit.RESTARTS || habit == Habit.RECONNECTS;
        steps.add(new Switch(i, i % 2, target, true, changesSession ? Habit.WAITS : habit));
        steps.add(new Step.Pause(random.nextInt(2) * random.nextInt(3000)));
        continue;
      }
      if (random.nextInt(8) == 0) {
        steps.add(new Grant(random.nextInt(3) > 0));
      }
      steps.add(
          new Switch(
              i, random.nextInt(3) == 0 ? first ^ 1 : first, target, random.nextBoolean(), habit));
      steps.add(new Step.Pause(random.nextInt(8000)));
    }
    if (target == Target.APPROVED || target == Target.WORKFLOW) {
      steps.addAll(lateFetch(first, target, random));
    }
    return base.withSteps(steps);
  }

  /**
   * After its other writes, a client leaves one that waits for approval, makes a different one, and
   * then returns for the result. With the grant, the different call gets a notice and no reviewer.
   */
  private static List<Step> lateFetch(int client, Target target, SplittableRandom random) {
    boolean on = random.nextBoolean();
    return List.of(
        new Step.Pause(60_000),
        new Grant(false),
        new Switch(MAX_WRITES + 1, client, target, on, Habit.WALKS_AWAY),
        new Step.Pause(100),
        new Grant(true),
        new Switch(MAX_WRITES + 2, client, target, !on, Habit.WAITS),
        new Switch(MAX_WRITES + 3, client, target, on, Habit.WAITS));
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof Switch || step instanceof Grant;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Clients(cluster, world);
  }

  /** What has become of one step. */
  private static final class Write {
    final Switch step;
    final Set<String> effects = new HashSet<>();

    /** The effects of reworded calls whose reviewer was warned of a repetition. */
    final Set<String> reviewed = new HashSet<>();

    String newestRun = "";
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

    /** The runs whose calls have reached the service, in that order. */
    private final List<String> sent = new ArrayList<>();

    /** The runs whose results a client was invited to fetch, and has not asked for since. */
    private final Set<String> unfetched = new HashSet<>();

    private final Map<String, JsonNode> argumentsByRun = new HashMap<>();
    private final Target workflowTool;
    private boolean hasHadGrant;

    Clients(SimulatedCluster cluster, OutsideWorld world) {
      this.world = world;
      this.cluster = cluster;
      this.queue = cluster.queue;
      this.key = world.resources().principal(0);
      this.workflowTool = queue.nextInt(2) == 0 ? Target.PLAIN : Target.APPROVED;
      List.of(Target.PLAIN, Target.SHARED, Target.APPROVED, Target.IDENTIFIED)
          .forEach(this::defineTool);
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
          .put("tool", workflowTool.tool)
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
      if (target == Target.APPROVED || target == Target.IDENTIFIED) {
        tool.putArray("approvers").add("role:admin");
      }
      if (target == Target.IDENTIFIED) {
        tool.putObject("action").putArray("identity").add("/ticket");
      }
      cluster.catalog.put(new HistoryResources.Definition("tool", target.tool, tool));
      cluster.serve(
          target.tool,
          call -> {
            onEffect(call.run().id(), call.key());
            world.recordEffect(call.key());
            return new OutsideWorld.ServiceAnswer(
                200, Json.object(), Duration.ofMillis(queue.nextInt(4000)));
          });
    }

    private void onEffect(String run, String callKey) {
      boolean wasWarned =
          cluster.run(run).batches().stream()
              .flatMap(it -> it.facts().stream())
              .anyMatch(
                  it ->
                      it instanceof RunEvent.ApprovalRequested asked
                          && asked.terms().orElseThrow().rules().contains(Action.UNREPORTED_RULE));
      Write write = writeOf(run);
      if (wasWarned) {
        queue.count("a reviewer is warned of a repetition");
      }
      if ((wasWarned && argumentsOf(run).path("reworded").asBoolean()
              ? write.reviewed
              : write.effects)
          .add(callKey)) {
        sent.add(run);
      }
    }

    private void setGrant(boolean exists) {
      hasHadGrant |= exists;
      var grant =
          new StandingGrant(
              "all",
              Target.APPROVED.tool,
              Optional.empty(),
              Map.of(),
              queue.instant().plus(Duration.ofDays(1)),
              Optional.empty(),
              SimulatedGateway.ADMINISTRATOR,
              false,
              Optional.empty(),
              Optional.empty());
      cluster.catalog.setGrants(exists ? Map.of(grant.id(), grant) : Map.of());
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      if (step instanceof Grant(boolean begins)) {
        setGrant(begins);
      } else {
        Write write = new Write((Switch) step);
        open.add(write);
        findNext(write).filter(write::equals).ifPresent(this::attempt);
      }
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
      } else if (step.target() != Target.SHARED) {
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
                } else if (step.habit() == Habit.RECONNECTS && it.kind() != Kind.NOT_DONE_YET) {
                  write.hasIgnoredOutcome = true;
                } else if (step.habit() == Habit.TIMES_OUT_SILENTLY
                    && it.kind() != Kind.NOT_DONE_YET) {
                  write.hasIgnoredOutcome |= !write.isKnown;
                }
              });
      byRun.put(request.ownRun(), write);
      write.newestRun = request.ownRun();
      queue.note(() -> "%s calls as %s with %s".formatted(step, request.ownRun(), arguments));
      argumentsByRun.put(request.ownRun(), arguments);
      request.send();
      checkFetch(write, request);
      if (++write.attempts <= 2 && step.habit().compareTo(Habit.DISCONNECTS) >= 0) {
        queue.within(
            queue.nextInt(2) == 0 ? 20 : 1000,
            () -> {
              if (!((step.habit() == Habit.TIMES_OUT_SILENTLY || step.habit() == Habit.RECONNECTS)
                      && write.attempts > 1)
                  && waits.getAndSet(false)) {
                leave(write, request);
              }
            });
      }
    }

    /**
     * Whatever a session has called meanwhile, its first equal call must find the run that waited.
     */
    private void checkFetch(Write write, SimulatedMcpRequest request) {
      String own = request.ownRun();
      boolean wasInvited =
          unfetched.removeIf(
              it ->
                  writeOf(it).step.client() == write.step.client()
                      && McpRunIds.isSameSession(it, own)
                      && argumentsOf(it).equals(argumentsOf(own)));
      if (wasInvited && request.run().equals(own) && !request.isWaiting()) {
        report(Violation.Rule.NOTHING_LOST, "result-used-up", write, own);
      }
    }

    /**
     * An earlier call's success must still hold, and only a different call can put one in doubt.
     */
    private void checkEarlierResult(Write write, String own, Response response) {
      String run = response.run();
      boolean countsAllCallers =
          !McpRunIds.isSameSession(own, run) && write.step.target() != Target.WORKFLOW;
      Predicate<String> isDifferent =
          it ->
              (countsAllCallers || hasSameCaller(writeOf(it).step, write.step))
                  && !argumentsOf(it).equals(argumentsOf(run))
                  && argumentsOf(it).path("ticket").equals(argumentsOf(run).path("ticket"));
      boolean hasDifferent = byRun.keySet().stream().anyMatch(isDifferent);
      boolean isUndone =
          byRun.keySet().stream()
              .dropWhile(it -> !it.equals(run))
              .anyMatch(isDifferent.and(it -> wasSentAfter(it, run)));
      if (response.kind() == Kind.OUTDATED && !hasDifferent) {
        report(Violation.Rule.NOTHING_LOST, "result-withheld", write, run);
      } else if (response.kind() == Kind.SUCCESS && isUndone && !own.equals(run)) {
        report(Violation.Rule.NOTHING_LOST, "undone-write-succeeds", write, run);
      }
    }

    private boolean hasSameCaller(Switch one, Switch other) {
      return one.client() == other.client()
          || (sessions[one.client()] > 0 && sessions[other.client()] > 0);
    }

    private boolean wasSentAfter(String run, String other) {
      return sent.indexOf(run) > sent.indexOf(other);
    }

    private JsonNode argumentsOf(String run) {
      return Objects.requireNonNull(argumentsByRun.get(run));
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
        case RECONNECTS -> {
          queue.within(4000, request::disconnect);
          sessions[client] += sessions[client] == 0 ? 0 : 2;
        }
        case LOSES_NODE -> request.kill();
        case WAITS, WALKS_AWAY, MOVES_ON, REWORDS, TIMES_OUT_SILENTLY -> {}
      }
      retry(write);
    }

    private void onResponse(Write write, Response response) {
      queue.note(() -> write.step + " gets " + response);
      checkEarlierResult(write, write.newestRun, response);
      boolean isOwn = writeOf(response.run()).equals(write);
      boolean isDone =
          switch (response.kind()) {
            case SUCCESS, FAILURE -> {
              write.hasSucceeded =
                  response.kind() == Kind.SUCCESS && (isOwn || !response.labelled());
              yield isOwn || !response.labelled();
            }
            case OUTDATED -> {
              queue.count("an earlier success is outdated");
              yield isOwn;
            }
            case NOT_SENT -> onNotice(write, response.text());
            case NOT_DONE_YET -> {
              queue.within(1000, () -> approve(response.run()));
              write.isReworded |=
                  isOwn && write.step.habit() == Habit.REWORDS && write.attempts == 1;
              boolean leaves =
                  isOwn
                      && (write.step.habit() == Habit.WALKS_AWAY
                          || write.step.habit() == Habit.MOVES_ON);
              if (leaves && response.run().equals(write.newestRun)) {
                unfetched.add(response.run());
              }
              if (leaves
                  && write.step.habit() == Habit.MOVES_ON
                  && sessions[write.step.client()] > 0) {
                sessions[write.step.client()] += 2;
              }
              yield leaves;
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
      Target target = write.step.target();
      boolean isReviewed =
          !hasHadGrant && (target == Target.WORKFLOW ? workflowTool : target) == Target.APPROVED;
      boolean namesEqual =
          named.isEmpty()
              || text.contains("another session")
              || RUN.matcher(text)
                  .results()
                  .anyMatch(it -> argumentsOf(it.group()).equals(argumentsOf(write.newestRun)));
      if ((target == Target.SHARED
              ? haveMissed.isEmpty()
              : !haveMissed.contains(write.step.client()))
          || (isReviewed && !namesEqual)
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
        if (write.hasSucceeded && write.effects.isEmpty() && write.reviewed.isEmpty()) {
          report(
              Violation.Rule.NOTHING_LOST,
              "write-swallowed",
              write,
              "It got a success without an effect or a label.");
        } else if (write.effects.size() > (write.hasIgnoredOutcome ? 2 : 1)
            || write.reviewed.size() > 1) {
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
