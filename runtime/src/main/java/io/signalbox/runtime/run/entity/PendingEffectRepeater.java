package io.signalbox.runtime.run.entity;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.effect.RunEffectDeriver;
import io.signalbox.engine.run.effect.WaitNotices;
import io.signalbox.engine.run.interpreter.call.CallFinder;
import io.signalbox.engine.run.interpreter.decision.FreezeRules;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution.ToolCallOrigin;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Repeats the effects whose results a run still waits for. This is necessary after a recovery and
 * after a freeze, because the effects may never have been executed. Not thread-safe.
 */
final class PendingEffectRepeater {
  /** This is twice as often as the rules are refreshed. */
  private static final Duration THAW_POLL_INTERVAL = Duration.ofMillis(500);

  private enum Trigger {
    RECOVERY,
    THAW
  }

  private final RunId run;
  private final Consumer<RunEffect> dispatcher;
  private final Consumer<Duration> thawTimer;
  private final Set<Trigger> armed = EnumSet.noneOf(Trigger.class);

  PendingEffectRepeater(RunId run, Consumer<RunEffect> dispatcher, Consumer<Duration> thawTimer) {
    this.run = run;
    this.dispatcher = dispatcher;
    this.thawTimer = thawTimer;
  }

  void onRecovered() {
    armed.add(Trigger.RECOVERY);
  }

  /** Repeats the effects if this is the first batch since a recovery. */
  void repeatIfRecovered(TenantRules rules, RunState state) {
    if (armed.remove(Trigger.RECOVERY)) {
      repeatAll(rules, state);
    }
  }

  /** Polls for the end of a freeze, which sends no message, and then repeats the effects. */
  void pollForThaw(TenantRules rules, RunState state) {
    if (FreezeRules.waitsForThaw(rules, state)) {
      armed.add(Trigger.THAW);
      thawTimer.accept(THAW_POLL_INTERVAL);
    } else if (armed.remove(Trigger.THAW)) {
      repeatAll(rules, state);
    }
  }

  void repeatAll(TenantRules rules, RunState state) {
    RunEffectDeriver.pending(run, rules, state).forEach(dispatcher);
  }

  /**
   * Answers an agent at once, without an event batch, if its tool call is already settled or the
   * run has abandoned its turn. A repeated request also gets the current notice of waits.
   */
  void repeatAnswer(RunCommand.RequestTool request, Supplier<TenantRules> rules, RunState state) {
    RunEffectDeriver.abandonOrphan(state, request.session(), request.agentKey())
        .ifPresent(dispatcher);
    CallFinder.find(state, request.agentKey())
        .filter(
            message ->
                message.children().stream()
                    .flatMap(it -> state.get(it).asked().stream())
                    .anyMatch(it -> it.callId().equals(request.callId())))
        .flatMap(it -> WaitNotices.of(run, state, it.id()))
        .ifPresent(dispatcher);
    Predicate<ToolCallOrigin> isRequested =
        it -> it.callId().equals(request.callId()) && it.session().equals(request.session());
    state.live().values().stream()
        .filter(execution -> execution.asked().filter(isRequested).isPresent())
        .flatMap(
            execution ->
                RunEffectDeriver.answerAgent(run, rules.get(), execution.id(), state).stream())
        .forEach(dispatcher);
  }

  /** Tells the sessions again what waits, because one of them may have missed the end of a wait. */
  void repeatNotices(String waitId, RunState state) {
    repeatChildNotice(state);
    RunWaits.find(run, state, waitId).stream()
        .flatMap(it -> WaitNotices.above(run, state, it))
        .forEach(dispatcher);
  }

  /** Tells the session above a child run again what waits. A parent regularly repeats the start. */
  void repeatChildNotice(RunState state) {
    WaitNotices.currentOfChild(run, state).ifPresent(dispatcher);
  }

  /** Retries an effect that failed, unless the run no longer waits for it. */
  void retry(RunEffect effect, TenantRules rules, RunState state) {
    // Subscriptions fail together, and their filters may have changed in the meantime.
    RunEffectDeriver.pending(run, rules, state).stream()
        .filter(
            it ->
                effect instanceof RunEffect.Subscribe
                    ? it instanceof RunEffect.Subscribe
                    : it.equals(effect))
        .distinct()
        .forEach(dispatcher);
  }
}
