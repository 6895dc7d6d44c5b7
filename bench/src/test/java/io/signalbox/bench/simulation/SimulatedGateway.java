package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.session.SimulatedSession;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.Evidence.Status;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.OpenWait;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.PlayedGateway;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.AbandonedCalls;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.agent.SessionCommand.Heeded;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Stands in for the HTTP API. It turns the player's requests into the commands of entities.
 *
 * <p>Longer than 300 lines because it answers every request of the player.
 */
final class SimulatedGateway implements PlayedGateway {
  static final String ADMINISTRATOR = "user:admin";
  private static final Reply DONE = new Reply(Status.ACCEPTED, "", "");

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final OutsideWorld world;
  private final HistoryResources resources;
  private final SimulatedCallers callers;
  private final SimulatedOperator operator;
  private final Duration grace;
  private final long seed;
  private final Set<Integer> moved = new HashSet<>();
  private final Map<Step, Integer> repeats = new HashMap<>();

  private final Map<Theme, Theme.Player> themes = new LinkedHashMap<>();
  private boolean isDemoted;

  /** Each open approval as it was last shown. */
  private final Map<String, ApprovalView> shownApprovals = new HashMap<>();

  SimulatedGateway(SimulatedCluster cluster, OutsideWorld world, long seed, Duration grace) {
    this.cluster = cluster;
    this.queue = cluster.queue;
    this.world = world;
    this.resources = world.resources();
    this.callers = new SimulatedCallers(cluster, resources);
    this.operator = new SimulatedOperator(cluster);
    this.seed = seed;
    this.grace = grace;
  }

  static int callerOf(String principal) {
    return Integer.parseInt(
        principal.substring(principal.lastIndexOf("caller") + "caller".length()));
  }

  /** Opens the themes that have steps in the history. */
  void openThemes(History history) {
    for (Step step : history.steps().stream().flatMap(Step::parts).toList()) {
      if (step instanceof Step.Themed it) {
        themes.computeIfAbsent(themeOf(it), theme -> theme.open(cluster, world, history));
      }
    }
  }

  private static Theme themeOf(Step.Themed step) {
    return Theme.ALL.stream().filter(it -> it.owns(step)).findFirst().orElseThrow();
  }

  List<Violation> checkThemes(Evidence evidence) {
    return themes.values().stream().flatMap(it -> it.check(evidence).stream()).toList();
  }

  /** Ends the faults, and undoes what the operator has suspended or paused. */
  void stopFaults() {
    queue.stopFaults();
    queue.note(() -> "The faults stop.");
    operator.releaseAll();
    cluster.sweep();
  }

  /** Brings the inboxes up to the rules, as a node does in the background. */
  boolean sweepApprovals() {
    var open = cluster.openApprovals();
    open.forEach(it -> it.run().ask(new RunInput.Tick(), _ -> {}));
    return !open.isEmpty();
  }

  @Override
  public CompletableFuture<Reply> send(Step.Request request, Optional<OpenWait> wait) {
    String text = request.toString();
    queue.reseed(31 * (31 * seed + text.hashCode()) + repeats.merge(request, 1, Integer::sum));
    queue.note(() -> "> " + text + wait.map(it -> " on " + it).orElse(""));
    operator.interfere();
    CompletableFuture<Reply> reply = new CompletableFuture<>();
    handle(
        request,
        wait,
        it -> {
          queue.note(() -> "< %s to %s %s".formatted(it.status(), text, it.text()));
          reply.complete(it);
        });
    return reply;
  }

  private void handle(Step.Request request, Optional<OpenWait> wait, Consumer<Reply> replyTo) {
    switch (request) {
      case Step.Ask it -> callers.ask(it, replyTo);
      case Step.Themed it -> Objects.requireNonNull(themes.get(themeOf(it))).handle(it, replyTo);
      case Step.Fork it -> callers.fork(it, replyTo);
      case Step.Cancel it -> control(it.order(), Verb.CANCEL, replyTo);
      case Step.Retry it -> control(it.order(), Verb.RETRY, replyTo);
      case Step.Stop it when resources.setup().callers().get(it.caller()).isChat() ->
          askChat(it.caller(), (chat, to) -> chat.interrupt(name(it.caller()), to), replyTo);
      case Step.Stop it ->
          callers
              .findOpenMcpRun(it.caller())
              .ifPresentOrElse(
                  run -> askRun(run, control(Verb.CANCEL, name(it.caller())), replyTo),
                  () -> replyTo.accept(Reply.SKIPPED));
      case Step.Rewind it ->
          askChat(it.caller(), (chat, to) -> chat.rewind(name(it.caller()), to), replyTo);
      case Step.WaitRequest it -> answer(it, wait.orElseThrow(), replyTo);
      case Step.Connect it -> connect(it.caller(), true, replyTo);
      case Step.Disconnect it -> connect(it.caller(), false, replyTo);
      case Step.Freeze it -> change(catalog -> catalog.setFreezes(List.of(freeze(it))), replyTo);
      case Step.Thaw _ -> change(catalog -> catalog.setFreezes(List.of()), replyTo);
      case Step.Move it -> {
        moved.add(it.caller());
        storeTeams(replyTo);
      }
      case Step.Demote _ -> {
        isDemoted = true;
        storeTeams(replyTo);
      }
      case Step.Publish it -> callers.publish(it, replyTo);
      case Step.Peek it ->
          replyTo.accept(new SimulatedReaders(cluster, resources, callers).peek(it.caller()));
      // Keys and the reach of an erasure are decided in the HTTP API.
      case Step.Revoke _, Step.Erase _ -> replyTo.accept(Reply.SKIPPED);
    }
  }

  private void storeTeams(Consumer<Reply> replyTo) {
    cluster.catalog.put(resources.team(0, moved, isDemoted));
    change(catalog -> catalog.put(resources.team(1, moved, isDemoted)), replyTo);
  }

  private String name(int caller) {
    return resources.principal(caller);
  }

  private void answer(Step.WaitRequest request, OpenWait wait, Consumer<Reply> replyTo) {
    Optional<ApprovalView> shown = Optional.ofNullable(shownApprovals.get(wait.id()));
    switch (request) {
      case Step.Withdraw _ ->
          askChat(
              wait.caller(),
              (chat, to) -> chat.withdraw(wait.waitId(), name(wait.caller()), to),
              replyTo);
      case Step.Confirm it ->
          askRun(
              wait.run(),
              new RunInput.Answered(
                  wait.waitId(),
                  new WaitAnswer.Confirmation(it.confirmed()).toJson(),
                  callers.principal(wait.caller()).owner()),
              replyTo);
      case Step.Decide it -> {
        var vote =
            new RunInput.Decided(
                    wait.id(),
                    it.approved() ? "approve" : "reject",
                    shown.map(operator::approverOf).orElseGet(operator::principal),
                    Optional.empty())
                .withArguments(
                    wait.payment()
                        .filter(_ -> it.editedAmount() > 0)
                        .map(paid -> resources.arguments(paid.withAmount(it.editedAmount()))));
        askRun(
            wait.run(),
            shown.map(read -> cluster.requests.voteOn(read, vote)).orElse(vote),
            replyTo);
      }
      case Step.Resolve it ->
          askRun(
              wait.run(),
              new RunInput.Resolved(
                  taskOf(wait),
                  Optional.of(wait.id()),
                  it.resolution().name().toLowerCase(Locale.ROOT),
                  wait.payment().map(paid -> world.receipt(paid.booking())),
                  "I have looked it up.",
                  ADMINISTRATOR),
              replyTo);
    }
  }

  private String taskOf(OpenWait wait) {
    return cluster.run(wait.run()).state().live().values().stream()
        .filter(
            it ->
                it.work().sentCall() instanceof TaskState.Calling call
                    && call.key().equals(wait.id()))
        .map(TaskExecution::task)
        .findFirst()
        .orElse("");
  }

  private Freeze freeze(Step.Freeze step) {
    boolean isTool = step.scope() == Step.Freeze.Scope.TOOL;
    return new Freeze(
        "f" + cluster.nextNumber(),
        isTool ? Freeze.TOOL : Freeze.PERSON,
        isTool ? resources.tool(step.index()) : name(step.index()).substring("user:".length()),
        "It is a test.",
        ADMINISTRATOR,
        queue.instant());
  }

  private void connect(int caller, boolean isConnected, Consumer<Reply> replyTo) {
    change(it -> it.setConnected(name(caller), isConnected, queue.instant()), replyTo);
    if (isConnected) {
      cluster.runs().stream()
          .filter(it -> RunViews.awaitsConsent(it.state()))
          .forEach(SimulatedEntity::sweep);
    }
  }

  private void change(Consumer<SimulatedCatalog> change, Consumer<Reply> replyTo) {
    cluster.changeRules(change);
    queue.after(Duration.ofMillis(1), () -> replyTo.accept(DONE));
  }

  private void control(Order order, Verb verb, Consumer<Reply> replyTo) {
    callers
        .findNewestRun(order)
        .ifPresentOrElse(
            run -> askRun(run, control(verb, name(order.caller())), replyTo),
            () -> replyTo.accept(Reply.SKIPPED));
  }

  static RunInput control(Verb verb, String by) {
    return new RunInput.Control(verb, by, Optional.empty(), Optional.empty());
  }

  private void askRun(String run, RunInput input, Consumer<Reply> replyTo) {
    queue.<RunReply>ask(
        input, to -> cluster.run(run).ask(input, to), it -> replyTo.accept(toReply(run, it)));
  }

  static Reply toReply(String run, Optional<RunReply> reply) {
    return reply
        .map(
            it ->
                it instanceof RunReply.Refused refused
                    ? new Reply(Status.REFUSED, run, refused.refusal().detail())
                    : new Reply(Status.ACCEPTED, run, ""))
        .orElseGet(() -> new Reply(Status.UNKNOWN, run, ""));
  }

  private void askChat(
      int caller, BiConsumer<SimulatedSession, Consumer<Heeded>> request, Consumer<Reply> replyTo) {
    queue.<Heeded>ask(
        "a request to a chat",
        to -> request.accept(callers.chat(caller), to),
        reply ->
            replyTo.accept(
                reply
                    .map(
                        it ->
                            it.refused()
                                .map(refusal -> new Reply(Status.REFUSED, "", refusal.detail()))
                                .orElse(DONE))
                    .orElseGet(() -> new Reply(Status.UNKNOWN, "", ""))));
  }

  @Override
  public void await(CompletableFuture<Reply> reply) {
    while (!reply.isDone()) {
      queue.runNext();
    }
  }

  @Override
  public void pause(Duration duration) {
    queue.runFor(duration);
  }

  @Override
  public void idle(Duration duration) {
    queue.note(() -> duration.toMinutes() + " minutes pass.");
    queue.runFor(duration);
  }

  @Override
  public List<OpenWait> waits() {
    List<OpenWait> waits = new ArrayList<>();
    for (SimulatedRun run : cluster.runs()) {
      RunState state = run.state();
      (RunViews.status(state).ended() ? AbandonedCalls.all(state) : state.live().values().stream())
          .sorted(Comparator.comparingLong(TaskExecution::id))
          .forEach(it -> findWait(run, it).ifPresent(waits::add));
    }
    return waits;
  }

  /** Staff see the waits of a run, but a caller sees only those that the chat has learnt of. */
  private Optional<OpenWait> findWait(SimulatedRun run, TaskExecution execution) {
    record Held(OpenWait.Kind kind, String id, String tool, JsonNode arguments) {}
    Held held;
    List<String> rules = List.of();
    if (execution.work() instanceof TaskState.Approving(ApprovalView it)
        && it.status().equals("open")) {
      shownApprovals.put(it.id(), it);
      rules =
          PermissionTheme.Reviewer.of(it)
              .map(
                  by ->
                      it.termsOrDefault().rules().contains(Action.UNREPORTED_RULE)
                          ? List.of(by.rule(), Action.UNREPORTED_RULE)
                          : List.of(by.rule()))
              .orElse(it.termsOrDefault().rules());
      // The decision on a held result neither permits nor prevents a payment.
      boolean holdsResult = it.details().path(HeldResults.FIELD).has("result");
      JsonNode arguments = it.arguments().filter(_ -> !holdsResult).orElseGet(Json::object);
      held = new Held(OpenWait.Kind.APPROVAL, it.id(), it.tool().orElse(""), arguments);
    } else if (execution.work().sentCall() instanceof TaskState.Calling it
        && it.stage() == TaskState.Stage.ASKING) {
      held = new Held(OpenWait.Kind.OUTCOME, it.key(), it.target(), it.arguments());
    } else if (execution.work() instanceof TaskState.Held it) {
      held = new Held(OpenWait.Kind.OTHER, "", it.target(), it.arguments());
    } else {
      return Optional.empty();
    }
    int caller = callerOf(run.state().startInfo().owner().principal());
    Optional<SessionWait> shown =
        RunWaits.of(run.id, execution)
            .filter(_ -> resources.setup().callers().get(caller).isChat())
            .filter(
                it ->
                    callers.chat(caller).waits().stream()
                        .anyMatch(known -> known.waitId().equals(it.waitId())));
    return Optional.of(
        new OpenWait(
            shown.filter(it -> it.kind() == SessionWait.Kind.CONFIRMATION).isPresent()
                ? OpenWait.Kind.CONFIRMATION
                : held.kind(),
            caller,
            run.id.id(),
            shown.map(SessionWait::waitId).orElse(""),
            held.id(),
            HistoryResources.payment(held.tool(), held.arguments()),
            rules,
            RunWaits.of(run.id, execution).filter(SessionWait::sent).isPresent()
                && run.batches().stream()
                    .flatMap(it -> it.facts().stream())
                    .anyMatch(RunEvent.CallUnknown.class::isInstance)));
  }

  @Override
  public List<String> unfinished() {
    List<String> open = new ArrayList<>();
    themes.forEach(
        (theme, player) -> {
          if (!player.settle()) {
            open.add("the work of " + theme.getClass().getSimpleName());
          }
        });
    for (SimulatedRun run : cluster.runs()) {
      RunState state = run.state();
      boolean isIdleJob =
          JobEventApplier.openJob(state)
              .filter(
                  job ->
                      job.children().stream()
                          .allMatch(it -> state.get(it).work() instanceof TaskState.Returned))
              .isPresent();
      if (!isIdleJob
          && (!RunViews.status(state).ended()
              || state.index().children() > 0
              || !state.index().abandoned().isEmpty())) {
        open.add(run + " is " + RunViews.status(state).text());
      }
    }
    for (SimulatedSession session : cluster.sessions()) {
      session.openMessages().forEach(it -> open.add(session + " has not answered " + it));
    }
    return open;
  }

  /** Returns whether a call whose outcome is unknown waits for its next attempt. */
  boolean isBackingOff() {
    return cluster.runs().stream()
        .flatMap(it -> it.state().live().values().stream())
        .anyMatch(it -> it.work() instanceof TaskState.Held held && held.doubts() > 0);
  }

  @Override
  public Duration grace() {
    return grace;
  }

  @Override
  public Evidence.Reports reports() {
    return new SimulatedReaders(cluster, resources, callers).read();
  }
}
