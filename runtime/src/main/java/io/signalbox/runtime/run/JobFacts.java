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

/** What the facts of a job do to its state, and how its calls stand. Pure. */
public final class JobFacts {
  /** A job's calls are those of no agent that the gateway knows. */
  static final SessionId NOBODY = new SessionId("", "", "");

  private static final Duration WHILE_AT_WORK = Duration.ofDays(3650);

  private JobFacts() {}

  /** The activation below which the calls stand, if the run is a job that is open. */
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
   * A job's time without requests counts from now, or once no call of it is open. Other runs stay
   * as they are.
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

  /** How a job's call stands, or with 0 the whole run, which must have begun. */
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
                new Outcome.Unknown("the job has ended; its history tells what became of the call"))
            : a.work() instanceof Work.Returned(Outcome it) ? Optional.of(it) : Optional.empty();
    return new RunReply.IsCall(
        call,
        recalled,
        words,
        outcome,
        Optional.ofNullable(a).stream().flatMap(Summaries::waiting).findFirst());
  }
}
