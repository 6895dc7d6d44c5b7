package io.signalbox.http.jobs;

import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.RunView;
import java.time.DateTimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Opens and ends jobs, and brings requests to them. Waits, on virtual threads. */
public record Jobs(Rooms rooms, Starter starter) {
  /** Below which a job's doors lie. */
  public static final String PATH = "/jobs/{job}";

  private static final Duration USUAL_IDLE = Duration.ofHours(24);
  private static final Duration LONGEST_IDLE = Duration.ofDays(90);
  private static final int LONGEST_NAME = 200;

  /**
   * Names that stand in their run's id as they are: short, and unlike the ids of a job's child
   * runs.
   */
  private static final Pattern READABLE = Pattern.compile("[A-Za-z0-9._-]{1,80}");

  /** A job is its opener's own, and needs no permission besides those for what it calls. */
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.put(PATH, Endpoint.waiting(call -> Answer.ok(open(call)))).needs("mcp:write"),
        Endpoint.get(PATH, Endpoint.waiting(call -> Answer.ok(own(call)))).needs("mcp:read"),
        Endpoint.delete(PATH, Endpoint.waiting(this::end)).needs("mcp:write"));
  }

  /** Whether the request came through a job's door. */
  public static boolean has(Call call) {
    return call.path().containsKey(JobWish.JOB);
  }

  /** The run of the job that the path names. */
  public static RunId run(Call call) {
    String name = call.path(JobWish.JOB);
    if (name.length() > LONGEST_NAME) {
      throw Problem.invalid("the name of a job has at most " + LONGEST_NAME + " characters");
    }
    return new RunId(
        call.tenant(),
        READABLE.matcher(name).matches() ? name + ".job" : RunIds.derived(name) + "_job");
  }

  /** The caller's job, which is begun where there is none. */
  public RunView open(Call call) {
    Duration idle = span(call, "idle", LONGEST_IDLE).orElse(USUAL_IDLE);
    try {
      return Patiently.get(
          starter.start(
              call,
              new Starter.Wanted(
                  Origin.DIRECT,
                  JobWish.JOB,
                  Optional.empty(),
                  Json.object().put("idle", idle.toString()).put("owner", call.by().id()),
                  Map.of(JobWish.JOB, call.path(JobWish.JOB)),
                  Optional.of(run(call).id()),
                  false)));
    } catch (Problem there) {
      if (there.status() != 409) {
        throw there;
      }
      RunView job = own(call);
      if (job.status().ended()) {
        throw Problem.conflict("this job has ended; a new one needs a new name")
            .withCode(ErrorCode.JOB_ENDED);
      }
      return job;
    }
  }

  /** The caller's job; 404 where there is none, 409 where it is somebody else's. */
  public RunView own(Call call) {
    RunView job = Patiently.get(rooms.runs().get(run(call)));
    if (!job.workflow().namespace().equals(Origin.DIRECT)
        || !job.input().path("owner").asText().equals(call.by().id())) {
      throw Problem.conflict("somebody else has a job of this name").withCode(ErrorCode.JOB_IN_USE);
    }
    return job;
  }

  private Answer end(Call call) {
    if (!own(call).status().ended()) {
      Patiently.get(
          rooms
              .runs()
              .ask(
                  run(call),
                  to ->
                      new RunCommand.Drive(
                          new JobWish.End(), call.by().id(), process(call), "", to)));
    }
    return Answer.nothing();
  }

  /**
   * The call that the wish means, new or not; 503 where the job cannot be reached in that time, as
   * while it moves from a node that died.
   */
  public RunReply.IsCall ask(Call call, JobWish wish, Duration limit) {
    long end = System.nanoTime() + limit.toNanos();
    JobWish light = Patiently.get(rooms.shown().blobs().checkIn(call.tenant(), wish));
    String ticket = UUID.randomUUID().toString();
    do {
      try {
        Optional<RunReply.IsCall> taken =
            rooms
                .runs()
                .call(
                    run(call),
                    limit,
                    to -> new RunCommand.Drive(light, call.by().id(), process(call), ticket, to));
        if (taken.isPresent()) {
          return taken.get();
        }
      } catch (Problem no) {
        if (no.status() != 404) {
          throw no;
        }
        open(call);
      }
    } while (System.nanoTime() < end);
    throw Problem.notReady("the job is out of reach for a moment", Duration.ofSeconds(1));
  }

  private static Optional<String> process(Call call) {
    return call.header("Signalbox-Process")
        .map(it -> JobWish.PROCESS + Names.take("process", it))
        .or(() -> call.header("Mcp-Session-Id").map(it -> "session:" + Names.take("session", it)));
  }

  /**
   * A time that the caller sets as {@code ?NAME=} or {@code Signalbox-NAME:}, in seconds or by ISO
   * 8601.
   */
  public static Optional<Duration> span(Call call, String name, Duration most) {
    return call.query(name)
        .or(() -> call.header("Signalbox-" + name))
        .map(
            text -> {
              Problem wrong =
                  Problem.invalid(
                      "%s must be from 1 to %d seconds, or such a time as PT1M"
                          .formatted(name, most.toSeconds()));
              try {
                return Optional.of(Duration.parse(text.startsWith("P") ? text : "PT" + text + "S"))
                    .filter(it -> it.toSeconds() >= 1 && it.compareTo(most) <= 0)
                    .orElseThrow(() -> wrong);
              } catch (DateTimeException _) {
                throw wrong;
              }
            });
  }
}
