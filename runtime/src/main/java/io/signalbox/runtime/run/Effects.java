package io.signalbox.runtime.run;

import com.google.common.primitives.Longs;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Perform.Mode;
import io.signalbox.protocol.trace.SpanId;
import io.signalbox.runtime.catalog.Rulebook;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Derives the external effects of an event batch. All methods are pure. */
public final class Effects {
  private Effects() {}

  /** Returns the effects of newly journalled events, given the state before and after them. */
  public static List<Effect> of(
      RunId run, Rulebook rules, List<Fact> facts, RunState before, RunState after) {
    List<Effect> effects = new ArrayList<>();
    for (Fact fact : facts) {
      of(run, rules, fact, before, after).forEach(effects::add);
    }
    return effects;
  }

  /** Returns the effects that must be repeated after recovery. All of them are idempotent. */
  public static List<Effect> standing(RunId run, Rulebook rules, RunState state) {
    return state.live().values().stream()
        .sorted(Comparator.comparingLong(Activation::id))
        .flatMap(a -> standing(run, rules, state, a))
        .toList();
  }

  private static Stream<Effect> standing(RunId run, Rulebook rules, RunState state, Activation a) {
    return switch (a.work()) {
      case Work.Listening w ->
          Stream.of(new Effect.Subscribe(w.subscription(), List.of(w.filter())));
      case Work.Consuming w -> HearingFacts.subscribe(w).stream();
      case Work.Emitting w -> Stream.of(new Effect.Publish(key(run, a), w.event()));
      case Work.Calling w when w.kind() == CallKind.AGENT ->
          Briefs.converse(run, rules, state, a.id());
      case Work.Calling w when w.kind() == CallKind.WORKFLOW ->
          Stream.of(ChildEffects.standing(run, state, a, w));
      case Work.Leaving w -> Stream.of(ChildEffects.cancel(run, w.key(), w.run()));
      case Work.Fresh _, Work.Sequence _, Work.Loop _, Work.Forking _, Work.Trying _ -> Stream.of();
      case Work.Extending _ -> Stream.of();
      case Work.Returned _ -> answerAgent(run, rules, a.id(), state).stream();
      case Work.Waiting _, Work.Approving _, Work.Calling _, Work.Held _ -> Stream.of();
      case Work.Mapping _, Work.Item _, Work.Undoing _, Work.Undo _ -> Stream.of();
    };
  }

  private static String key(RunId run, Activation a) {
    return run.id() + "-" + a.id();
  }

  private static Stream<Effect> of(
      RunId run, Rulebook rules, Fact fact, RunState before, RunState after) {
    return switch (fact) {
      case Fact.CallDispatched f when f.kind() == CallKind.AGENT ->
          Briefs.converse(run, rules, after, f.id());
      case Fact.CallDispatched f when f.kind() == CallKind.WORKFLOW && f.arguments().has("run") ->
          ChildEffects.pinned(run, f.id(), after, true);
      case Fact.CallDispatched f when f.kind() == CallKind.WORKFLOW ->
          Stream.of(
              new Effect.FindChild(
                  f.key(),
                  f.arguments().path("namespace").asText(),
                  f.arguments().path("name").asText(),
                  f.arguments().path("version").asText()));
      case Fact.CallDispatched f when f.kind() == CallKind.JOB -> Stream.of();
      case Fact.CallDispatched f ->
          Stream.of(
              new Effect.Send(
                  new Perform(
                          run,
                          f.key(),
                          f.attempt(),
                          Mode.SEND,
                          f.kind(),
                          f.kind() == CallKind.MODEL
                              ? ModelCalls.ordered(f, after.began())
                              : f.arguments(),
                          f.kind() == CallKind.TOOL
                              ? Optional.ofNullable(after.tools().get(f.target()))
                              : Optional.empty(),
                          f.leaseUntil())
                      .below(caller(run, after, f.id()))
                      .doubted(doubted(after, f.id()))
                      .billed(Bills.of(run, rules, after, f))
                      .guarded(
                          GuardRules.ofCall(
                              rules,
                              after,
                              f.id(),
                              f.kind() == CallKind.MODEL ? "" : f.target(),
                              f.cleared().isPresent()))));
      case Fact.CallProbed f -> probe(run, f, after).stream();
      case Fact.EventEmitted f -> Stream.of(new Effect.Publish(run.id() + "-" + f.id(), f.event()));
      case Fact.ListenStarted f -> HearingFacts.effect(f).stream();
      case Fact.EventReceived f -> HearingFacts.effect(run, f, after).stream();
      case Fact.EventProcessed f when f.last() ->
          Stream.of(new Effect.Unsubscribe(run.id() + "-" + f.id()));
      case Fact.EventProcessed _ -> Stream.of();
      case Fact.RunFaulted _ ->
          Stream.concat(
              HearingFacts.open(after).map(HearingFacts::unsubscribe),
              ChildEffects.report(run, after));
      case Fact.RunRetried _ ->
          HearingFacts.open(after).flatMap(w -> HearingFacts.subscribe(w).stream());
      case Fact.CallSettled f -> settled(run, rules, f, before, after);
      case Fact.ToolRefused f -> answerAgent(run, rules, f.id(), after).stream();
      case Fact.RunFrozen _, Fact.CallHeld _ -> Stream.of();
      // Deliver the tool results that were withheld from agents during the freeze.
      case Fact.RunThawed _ ->
          after.live().keySet().stream().flatMap(id -> answerAgent(run, rules, id, after).stream());
      case Fact.TaskFaulted f -> giveUp(run, f.id(), before).stream();
      case Fact.TaskCancelled f -> giveUp(run, f.id(), before).stream();
      case Fact.ChildPinned f -> ChildEffects.pinned(run, f.id(), after, false);
      case Fact.RunCompleted _, Fact.RunCancelled _ -> ChildEffects.report(run, after);
      case Fact.RunStarted _, Fact.RunSuspended _, Fact.RunResumed _ -> Stream.of();
      case Fact.RunDeleted _, Fact.RunErased _ -> Stream.of();
      case Fact.TaskStarted _, Fact.TaskSkipped _ -> Stream.of();
      case Fact.TaskCompleted _, Fact.IterationStarted _, Fact.ChildReleased _ -> Stream.of();
      case Fact.ErrorCaught _, Fact.RetryScheduled _, Fact.TaskRetried _, Fact.WaitStarted _ ->
          Stream.of();
      case Fact.TaskExtended _, Fact.ExtensionStarted _, Fact.TaskEntered _, Fact.TaskReturned _ ->
          Stream.of();
      case Fact.ToolRequested _, Fact.CallUnknown _, Fact.CallResolved _ -> Stream.of();
      case Fact.CallGuarded _, Fact.JobAsked _, Fact.JobRecalled _ -> Stream.of();
      case Fact.ApprovalRequested _, Fact.ApprovalEscalated _, Fact.ApprovalDecided _ ->
          Stream.of();
      case Fact.ApprovalExpired _, Fact.ApprovalClaimed _, Fact.ApprovalReleased _ -> Stream.of();
      case Fact.ApprovalDelegated _, Fact.GrantUsed _ -> Stream.of();
      case Fact.ItemStarted _, Fact.ItemCompleted _, Fact.ItemFaulted _ -> Stream.of();
      case Fact.CallJudged _ -> Stream.of();
      case Fact.RunLabelled _, Fact.RunCompensating _, Fact.CompensationStarted _ -> Stream.of();
      case Fact.CompensationCompleted _, Fact.CompensationFaulted _ -> Stream.of();
      case Fact.RunMigrated _, Fact.RunForked _ -> Stream.of();
    };
  }

  /** Returns the idempotent effect that sends a tool call's outcome to the agent's session. */
  public static Optional<Effect> answerAgent(RunId run, Rulebook rules, long id, RunState state) {
    Activation a = state.live().get(id);
    if (a == null
        || a.asked().isEmpty()
        || Hops.told(a)
        || JobFacts.told(a).isPresent()
        || !(a.work() instanceof Work.Returned returned)
        || Freezing.silent(rules, state, a)) {
      return Optional.empty();
    }
    Activation.Asked asked = a.asked().get();
    return Optional.of(
        new Effect.Tell(
            asked.session(),
            new SessionCommand.ToolSettled(
                run.id() + "-" + a.parent(), asked.callId(), returned.outcome())));
  }

  private static Optional<Effect> giveUp(RunId run, long id, RunState before) {
    Activation a = before.live().get(id);
    if (a == null) {
      return Optional.empty();
    }
    return switch (a.work()) {
      case Work.Listening w -> Optional.of(new Effect.Unsubscribe(w.subscription()));
      case Work.Consuming w when !w.closed() -> Optional.of(HearingFacts.unsubscribe(w));
      case Work.Consuming _ -> Optional.empty();
      case Work.Calling w when w.kind() == CallKind.AGENT ->
          Optional.of(
              new Effect.Tell(Briefs.session(run, id, w), new SessionCommand.Abandon(w.key())));
      case Work.Calling w when w.kind() == CallKind.WORKFLOW -> ChildEffects.giveUp(run, w);
      case Work.Fresh _, Work.Sequence _, Work.Loop _, Work.Forking _, Work.Trying _ ->
          Optional.empty();
      case Work.Extending _ -> Optional.empty();
      case Work.Waiting _, Work.Emitting _, Work.Approving _, Work.Calling _, Work.Returned _ ->
          Optional.empty();
      case Work.Mapping _, Work.Item _, Work.Undoing _, Work.Undo _ -> Optional.empty();
      case Work.Leaving _, Work.Held _ -> Optional.empty();
    };
  }

  /** Returns the span of the caller, which is an agent's message or the run itself. */
  private static SpanId caller(RunId run, RunState state, long id) {
    Activation a = state.live().get(id);
    Activation above = a == null ? null : state.live().get(a.parent());
    return above != null
            && above.work() instanceof Work.Calling message
            && message.kind() != CallKind.JOB
        ? state.began().span(run, message.key())
        : state.began().span(run);
  }

  private static boolean doubted(RunState state, long id) {
    Activation a = state.live().get(id);
    return a != null && a.work() instanceof Work.Calling call && call.doubts() > 0;
  }

  private static Optional<Effect> probe(RunId run, Fact.CallProbed f, RunState after) {
    Activation a = after.live().get(f.id());
    return a != null && a.work() instanceof Work.Calling w
        ? Optional.of(
            new Effect.Send(
                new Perform(
                        run,
                        f.key(),
                        f.attempt(),
                        Mode.PROBE,
                        w.kind(),
                        w.arguments(),
                        w.tool(),
                        f.leaseUntil())
                    .below(caller(run, after, f.id()))
                    .sentUntil(w.sentUntil())))
        : Optional.empty();
  }

  private static Stream<Effect> settled(
      RunId run, Rulebook rules, Fact.CallSettled f, RunState before, RunState after) {
    Activation a = after.live().get(f.id());
    if (a == null || a.asked().isEmpty() || JobFacts.told(a).isPresent()) {
      return Stream.empty();
    }
    List<Effect> effects = new ArrayList<>();
    if (f.settledBy().equals("deadline")) {
      giveUp(run, f.id(), before).ifPresent(effects::add);
    }
    answerAgent(run, rules, f.id(), after).ifPresent(effects::add);
    // Resend the next message, because a session ignores one that overtook this message.
    Hops.pair(after, a)
        .filter(it -> before.live().containsKey(it.id()))
        .limit(1)
        .flatMap(it -> Briefs.converse(run, rules, after, it.id()))
        .forEach(effects::add);
    return effects.stream();
  }

  /**
   * Stops a session that still works on a call which its run has abandoned. It missed the notice
   * and would wait forever.
   */
  public static Optional<Effect> orphaned(RunState state, SessionId session, String key) {
    Long id = Longs.tryParse(key.substring(key.lastIndexOf('-') + 1));
    return id != null
            && id < state.nextSeq()
            && Optional.ofNullable(state.live().get(id)).filter(Hops::open).isEmpty()
        ? Optional.of(new Effect.Tell(session, new SessionCommand.Abandon(key)))
        : Optional.empty();
  }
}
