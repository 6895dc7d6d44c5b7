package io.signalbox.runtime.run;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Applies job events to the run state, and reports the status of a job's calls. All methods are
 * pure.
 */
public final class JobFacts {
  /** The placeholder session of a job's calls, whose agent is unknown to the gateway. */
  static final SessionId NOBODY = new SessionId("", "", "");

  private static final Duration WHILE_AT_WORK = Duration.ofDays(3650);

  private JobFacts() {}

  /** Returns the parent execution of the calls, if the run is an open job. */
  static Optional<Activation> job(RunState s) {
    return Optional.ofNullable(s.live().get(RunState.ROOT))
        .filter(it -> it.children().size() == 1)
        .map(it -> s.live().get(it.children().first()))
        .filter(it -> it.work() instanceof Work.Calling w && w.kind() == CallKind.JOB);
  }

  static Optional<Told> told(Activation a) {
    return a.asked().flatMap(Activation.Asked::told);
  }

  static RunState asked(RunState s, Fact.JobAsked f, Instant at) {
    RunState with =
        s.live().containsKey(f.id())
            ? s
            : s.add(
                s.child(
                    f.id(),
                    f.parent(),
                    f.task(),
                    at,
                    new Activation.Asked(NOBODY, f.call(), f.target(), Json.object()),
                    new Work.Fresh()));
    Told first =
        new Told(f.about(), List.of(new Told.Request(s.nextSeq(), f.process().orElse(""))));
    return heard(with.put(with.get(f.id()).told(first)), at);
  }

  static RunState recalled(RunState s, Fact.JobRecalled f, Instant at) {
    Activation a = s.get(f.id());
    return heard(
        s.put(
            a.told(
                told(a).orElseThrow().and(new Told.Request(s.nextSeq(), f.process().orElse(""))))),
        at);
  }

  /**
   * Restarts a job's idle timeout, which only runs while no call is open. Other runs are unchanged.
   */
  static RunState heard(RunState s, Instant at) {
    return job(s)
        .map(
            a -> {
              Work.Calling w = (Work.Calling) a.work();
              boolean open = s.census().busy() + s.census().outside() + s.census().children() > 0;
              Duration left =
                  open ? WHILE_AT_WORK : Duration.ofMillis(w.arguments().path(Jobs.IDLE).asLong());
              return s.working(a.id(), w.come(w.attempt(), w.stage(), at.plus(left)));
            })
        .orElse(s);
  }

  /** Returns the status of a job's call, or of the whole run for 0. The run must have started. */
  public static RunReply.IsCall stand(
      RunId run, RunState s, long call, boolean recalled, String words) {
    if (call == 0) {
      RunView view = Summaries.view(run, s, 1);
      return new RunReply.IsCall(
          call, recalled, words, Children.outcome(view), view.waitingFor().stream().findFirst());
    }
    Activation a = s.live().get(call);
    Optional<Outcome> outcome =
        a == null
            ? Optional.of(
                new Outcome.Unknown(
                    "The job has ended. Its history shows the outcome of the call."))
            : a.work() instanceof Work.Returned(Outcome it) ? Optional.of(it) : Optional.empty();
    return new RunReply.IsCall(
        call,
        recalled,
        words,
        outcome,
        Optional.ofNullable(a).stream().flatMap(Summaries::waiting).findFirst());
  }
}
