package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalFacts;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.Work.Stage;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Applies call and approval events to the run state. All methods are pure and total. */
public final class CallFacts {
  private CallFacts() {}

  static RunState dispatched(RunState s, Fact.CallDispatched f) {
    RunState knowing = f.tool().map(s::knowing).orElse(s);
    RunState sent =
        knowing.working(
            f.id(),
            new Work.Calling(
                f.key(),
                f.attempt(),
                Stage.SENT,
                f.kind(),
                f.target(),
                f.arguments(),
                tool(knowing, f.kind(), f.target()),
                f.onUnknownOutcome(),
                f.leaseUntil(),
                f.cleared(),
                earlier(s, f.id(), f.key())
                    .filter(w -> !absent(w))
                    .map(Work.Calling::doubts)
                    .orElse(0),
                Optional.of(f.leaseUntil())));
    return Unsettled.over(sent, f.id(), Optional.of(f.key()));
  }

  static RunState held(RunState s, Fact.CallHeld f) {
    RunState knowing = f.tool().map(s::knowing).orElse(s);
    Optional<Work.Calling> earlier = earlier(s, f.id(), f.key());
    RunState held =
        knowing.working(
            f.id(),
            new Work.Held(
                f.key(),
                f.attempt(),
                f.kind(),
                f.target(),
                f.arguments(),
                tool(knowing, f.kind(), f.target()),
                f.onUnknownOutcome(),
                f.rule(),
                f.why(),
                f.until(),
                f.granted(),
                f.cleared(),
                earlier.map(Work.Calling::doubts).orElse(0),
                earlier.flatMap(Work.Calling::sentUntil)));
    return Unsettled.over(held, f.id(), Optional.of(f.key()));
  }

  private static Optional<ToolDefinition> tool(RunState s, CallKind kind, String target) {
    return kind == CallKind.TOOL ? Optional.ofNullable(s.tools().get(target)) : Optional.empty();
  }

  /** Marks the outcome as unknown. A held call then also waits for a person. */
  static RunState unknown(RunState s, Fact.CallUnknown f) {
    return calling(
        s,
        f.id(),
        w ->
            w.doubted(w.doubts() + 1)
                .come(
                    w.attempt(),
                    f.policy() == OnUnknownOutcome.FAIL ? Stage.TOLD : Stage.ASKING,
                    w.leaseUntil()));
  }

  static RunState probed(RunState s, Fact.CallProbed f) {
    return calling(s, f.id(), w -> w.come(f.attempt(), Stage.PROBING, f.leaseUntil()));
  }

  /** A person has checked, so earlier attempts no longer count as unknown. */
  static RunState resolved(RunState s, long id) {
    return calling(s, id, w -> w.doubted(0));
  }

  private static RunState calling(RunState s, long id, UnaryOperator<Work.Calling> change) {
    return own(s, id).map(w -> s.working(id, change.apply(w))).orElse(s);
  }

  /**
   * Returns the previous state of the same call, even if its task was abandoned in the meantime.
   */
  private static Optional<Work.Calling> earlier(RunState s, long id, String key) {
    return own(s, id)
        .or(
            () ->
                Optional.ofNullable(s.live().get(id))
                    .flatMap(a -> Unsettled.at(s, a))
                    .map(Unsettled::call)
                    .filter(it -> it.key().equals(key)));
  }

  private static Optional<Work.Calling> own(RunState s, long id) {
    Activation a = s.live().get(id);
    if (a == null) {
      return Optional.empty();
    }
    if (a.work() instanceof Work.Calling w) {
      return Optional.of(w);
    }
    if (a.work() instanceof Work.Held w) {
      return Optional.of(sent(w));
    }
    return a.work() instanceof Work.Approving w
        ? GuardHolds.doubted(s, w.approval())
        : Optional.empty();
  }

  /**
   * Returns whether a probe showed that the call did not happen. For an OpenAPI operation, a probe
   * only shows that repeating it is harmless.
   */
  private static boolean absent(Work.Calling w) {
    return w.stage() == Stage.PROBING && w.kind() == CallKind.TOOL;
  }

  static Work.Calling sent(Work.Held w) {
    return new Work.Calling(
        w.key(),
        w.attempt(),
        Stage.SENT,
        w.kind(),
        w.target(),
        w.arguments(),
        w.tool(),
        w.onUnknownOutcome(),
        w.until().orElse(Instant.EPOCH),
        w.cleared(),
        w.doubts(),
        w.sentUntil());
  }

  /**
   * Old snapshots do not count unknown outcomes. A call that was sent more than once is assumed to
   * have one.
   */
  public static Work remembered(Work work) {
    if (work instanceof Work.Calling w
        && w.sentUntil().isEmpty()
        && w.doubts() == 0
        && !w.kind().durable()
        && (w.attempt() > 1 || w.stage() != Stage.SENT)) {
      return w.doubted(1);
    }
    return work;
  }

  static RunState settled(RunState s, Fact.CallSettled f) {
    Activation a = s.live().get(f.id());
    RunState open =
        a != null && a.work() instanceof Work.Calling w
            ? Unsettled.failed(s, a, w, f.outcome())
            : s;
    RunState next =
        a == null ? Unsettled.settled(s, f) : open.working(f.id(), new Work.Returned(f.outcome()));
    Usage failed = f.settledBy().equals(Children.BY) ? Usage.NONE : new Usage(1, 0, 0, 0);
    Usage drawn = f.outcome() instanceof Outcome.Succeeded ok ? ok.usage() : failed;
    return Spoken.after(next.drawing(drawn), Optional.ofNullable(a).map(Activation::work), f);
  }

  static RunState returned(RunState s, long id, JsonNode result) {
    return s.working(id, new Work.Returned(new Outcome.Succeeded(result, Usage.NONE)));
  }

  static ApprovalView asked(Fact.ApprovalRequested f, Instant at) {
    return ApprovalFacts.asked(f, "", at);
  }

  /** Updates the approval that the task execution waits for. */
  static RunState asking(RunState s, long id, UnaryOperator<ApprovalView> change) {
    Activation a = s.get(id);
    return s.put(a.with(new Work.Approving(change.apply(((Work.Approving) a.work()).approval()))));
  }
}
