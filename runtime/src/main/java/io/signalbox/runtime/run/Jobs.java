package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.runtime.judge.ChangedEffects;
import io.signalbox.runtime.judge.Judge;
import io.signalbox.runtime.judge.Question;
import io.signalbox.runtime.judge.Verdict;
import io.signalbox.runtime.run.Interpreter.Decision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Handles a run that an external agent drives. Repeated requests are replayed from the journal, and
 * new ones are checked and sent like any other call (decision 28).
 */
final class Jobs {
  static final String IDLE = "idleMillis";
  private static final String EARLIER = "earlier";
  private static final String CHILD = "child";

  /** The limit exists because all calls stay in the run's state. */
  private static final int MOST_CALLS = 2_000;

  private static final int MOST_NAMED = 5;
  private final Deciding turn;

  Jobs(Deciding turn) {
    this.turn = turn;
  }

  void open(Activation a, JsonNode with) {
    Duration idle = turn.span(with.path("idle"));
    turn.record(
        new Fact.CallDispatched(
            a.id(),
            a.task(),
            turn.asking.id(a),
            1,
            CallKind.JOB,
            JobWish.JOB,
            Json.object().put(IDLE, idle.toMillis()),
            Optional.empty(),
            OnUnknownOutcome.IDEMPOTENT,
            turn.now.plus(idle),
            Optional.empty(),
            Optional.empty()));
  }

  Decision driven(Stimulus.Driven it) {
    Optional<Refusal> no = objection(it);
    if (no.isPresent()) {
      return Decision.no(no.get());
    }
    Activation job = JobFacts.job(turn.state()).orElseThrow();
    JobCalls calls = JobCalls.of(turn.state(), job);
    if (calls.isSecond(it.process().orElse(""))) {
      return Decision.no(
          new Refusal.Conflict(
                  "Another process started working in this job first. Stop this process, or give it"
                      + " a job of its own.")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    return switch (it.wish()) {
      case JobWish.End _ -> {
        end(job, it.by());
        yield turn.drive();
      }
      case JobWish.Model wish ->
          answer(
              it,
              job,
              calls.named(wish.print()).filter(a -> !JobCalls.failed(a)),
              () -> model(it, job, wish, calls.about(wish.shown())));
      case JobWish.Tool wish -> {
        boolean reads =
            turn.rules.tool(wish.tool()).filter(tool -> tool.risk() == Risk.READ).isPresent();
        String name = calls.meant(wish, reads);
        yield answer(
            it,
            job,
            calls.named(name),
            () ->
                tool(
                    it,
                    job,
                    wish,
                    name,
                    reads ? List.of() : calls.unheard(wish, it.process().orElse(""))));
      }
    };
  }

  private Optional<Refusal> objection(Stimulus.Driven it) {
    RunState state = turn.state();
    if (state.phase() instanceof Phase.Unstarted) {
      return Optional.of(
          new Refusal.NotFound("There is no such job.").withCode(ErrorCode.JOB_NOT_FOUND));
    }
    if (!turn.asking.requester().equals(it.by())) {
      return Optional.of(
          new Refusal.NotAllowed("A job with this name belongs to another principal.", "job-owner")
              .withCode(ErrorCode.JOB_IN_USE));
    }
    if (Summaries.status(state).ended()) {
      return Optional.of(
          new Refusal.Conflict("This job has ended. A new job needs a new name.")
              .withCode(ErrorCode.JOB_ENDED));
    }
    if (!turn.definition.ref().namespace().equals(Origin.DIRECT)
        || !turn.definition.ref().name().equals(JobWish.JOB)) {
      return Optional.of(new Refusal.Conflict("Run " + turn.run.id() + " is not a job."));
    }
    if (state.phase() instanceof Phase.Running && JobFacts.job(state).isPresent()) {
      return Optional.empty();
    }
    String why =
        state.phase() instanceof Phase.Frozen f
            ? f.scope() + " is frozen: " + f.reason()
            : "Job \""
                + turn.run.id()
                + "\" is not running. If it is suspended, resume it with POST /v1/runs/"
                + turn.run.id()
                + "/resume.";
    return Optional.of(
        new Refusal.TooBusy(why, Duration.ofSeconds(2)).withCode(ErrorCode.JOB_SUSPENDED));
  }

  private Decision answer(
      Stimulus.Driven it, Activation job, Optional<Activation> known, Runnable anew) {
    if (known.isPresent()) {
      turn.record(
          new Fact.JobRecalled(
              known.get().id(),
              job.task(),
              it.ticket(),
              it.process(),
              known.get().asked().orElseThrow().tool()));
    } else if (job.children().size() < MOST_CALLS) {
      anew.run();
    } else {
      return Decision.no(
          new Refusal.Conflict("A job has at most " + MOST_CALLS + " calls. Continue in a new job.")
              .withCode(ErrorCode.LIMIT_EXCEEDED));
    }
    return turn.drive();
  }

  private void model(Stimulus.Driven it, Activation job, JobWish.Model wish, JsonNode about) {
    long id = turn.nextSeq();
    turn.record(
        new Fact.JobAsked(
            id,
            job.id(),
            job.task(),
            it.ticket(),
            it.process(),
            wish.print(),
            wish.model(),
            about));
    if (wish.with().has("input")) {
      turn.children.begin(turn.state().get(id), wish.with());
    } else {
      ModelCalls.begin(turn, turn.state().get(id), wish.with());
    }
  }

  private void tool(
      Stimulus.Driven it,
      Activation job,
      JobWish.Tool wish,
      String name,
      List<Activation> unheard) {
    ObjectNode about = Json.object();
    unheard.reversed().stream()
        .limit(MOST_NAMED)
        .forEach(a -> about.withArrayProperty(EARLIER).add(a.id()));
    wish.child().ifPresent(child -> about.set(CHILD, child));
    Verdict verdict = verdict(wish.tool(), wish.arguments(), about, Set.of());
    long id = turn.nextSeq();
    turn.record(
        verdict instanceof Verdict.Refused no
            ? new Fact.ToolRefused(
                id,
                job.id(),
                job.task(),
                JobFacts.NOBODY,
                name,
                wish.tool(),
                wish.arguments(),
                no.rule(),
                no.why())
            : new Fact.ToolRequested(
                id,
                job.id(),
                job.task(),
                JobFacts.NOBODY,
                name,
                wish.tool(),
                wish.arguments(),
                verdict.rule()));
    turn.record(
        new Fact.JobAsked(
            id, job.id(), job.task(), it.ticket(), it.process(), name, wish.tool(), about));
    if (!verdict.notes().isEmpty()) {
      turn.judging.tell(turn.state().get(id), "", wish.tool(), wish.arguments(), verdict);
    }
    if (!(verdict instanceof Verdict.Refused)) {
      turn.calls.judged(turn.state().get(id), verdict, wish.arguments());
    }
  }

  /**
   * Decides on a job's tool call. The calls of an agent or workflow are checked in their own run,
   * so here only a second start needs approval.
   */
  Verdict verdict(String tool, JsonNode arguments, JsonNode about, Set<String> granted) {
    Question question =
        turn.judging
            .question("", tool, arguments, Optional.empty(), granted)
            .after(
                about
                    .path(EARLIER)
                    .valueStream()
                    .map(id -> turn.state().get(id.asLong()).asked().orElseThrow().arguments())
                    .toList());
    return about.has(CHILD) ? ChangedEffects.ofRun(question) : Judge.judge(question);
  }

  /** Starts the child run that a job's call stands for, and returns whether there is one. */
  boolean startsChild(Activation a, JsonNode arguments) {
    Optional<JsonNode> child = JobFacts.told(a).map(it -> it.about().get(CHILD));
    child.ifPresent(
        with -> {
          if (arguments.equals(a.asked().orElseThrow().arguments())) {
            turn.children.begin(a, with);
          } else {
            turn.asking.refused(
                a,
                new Verdict.Refused(
                    ChangedEffects.RULE,
                    "the approver wants it called with " + arguments,
                    List.of()));
          }
        });
    return child.isPresent();
  }

  /** Ends the job. {@code by} is a principal or {@code idle}. */
  void end(Activation job, String by) {
    job.children().stream()
        .map(turn.state()::get)
        .filter(Hops::open)
        .toList()
        .forEach(it -> turn.cancel(it, "the job has ended"));
    JsonNode result = Json.object().put("endedBy", by).put("calls", job.children().size());
    turn.record(
        new Fact.CallSettled(
            job.id(),
            job.task(),
            turn.asking.id(job),
            new Outcome.Succeeded(result, Usage.NONE),
            JobWish.JOB));
    turn.complete(turn.state().get(job.id()), result, true, Optional.empty());
  }
}
