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

/**
 * Opens and ends jobs, and submits requests to them. Methods block, so call them on a virtual
 * thread.
 */
public record Jobs(Rooms rooms, Starter starter) {
  /** The path prefix of a job's endpoints. */
  public static final String PATH = "/jobs/{job}";

  private static final Duration USUAL_IDLE = Duration.ofHours(24);
  private static final Duration LONGEST_IDLE = Duration.ofDays(90);
  private static final int LONGEST_NAME = 200;

  /**
   * Names that appear unchanged in the run ID. They are short and cannot be confused with the IDs
   * of a job's child runs.
   */
  private static final Pattern READABLE = Pattern.compile("[A-Za-z0-9._-]{1,80}");

  /**
   * Returns the job endpoints. A job belongs to the caller that opened it, and needs no permissions
   * beyond those for the calls it makes.
   */
  public List<Endpoint> endpoints() {
    return List.of(
        Endpoint.put(PATH, Endpoint.waiting(call -> Answer.ok(open(call)))).needs("mcp:write"),
        Endpoint.get(PATH, Endpoint.waiting(call -> Answer.ok(own(call)))).needs("mcp:read"),
        Endpoint.delete(PATH, Endpoint.waiting(this::end)).needs("mcp:write"));
  }

  /** Returns whether the request arrived at one of a job's endpoints. */
  public static boolean has(Call call) {
    return call.path().containsKey(JobWish.JOB);
  }

  /** Returns the run ID of the job named in the path. */
  public static RunId run(Call call) {
    String name = call.path(JobWish.JOB);
    if (name.length() > LONGEST_NAME) {
      throw Problem.invalid("A job name may have at most " + LONGEST_NAME + " characters.");
    }
    return new RunId(
        call.tenant(),
        READABLE.matcher(name).matches() ? name + ".job" : RunIds.derived(name) + "_job");
  }

  /** Returns the caller's job, and starts it if it does not exist. */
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
        throw Problem.conflict("This job has ended. Use a new name to start another job.")
            .withCode(ErrorCode.JOB_ENDED);
      }
      return job;
    }
  }

  /**
   * Returns the caller's job. Fails with 404 if it does not exist, and with 409 if another caller
   * owns it.
   */
  public RunView own(Call call) {
    RunView job = Patiently.get(rooms.runs().get(run(call)));
    if (!job.workflow().namespace().equals(Origin.DIRECT)
        || !job.input().path("owner").asText().equals(call.by().id())) {
      throw Problem.conflict("Another caller owns a job with this name.")
          .withCode(ErrorCode.JOB_IN_USE);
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
   * Submits the request and returns the new or existing call that it maps to. Fails with 503 if the
   * job is unreachable within the timeout, for example while it moves away from a failed node.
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
    throw Problem.notReady(
        "The job is temporarily unreachable. Retry in a moment.", Duration.ofSeconds(1));
  }

  private static Optional<String> process(Call call) {
    return call.header("Signalbox-Process")
        .map(it -> JobWish.PROCESS + Names.take("process", it))
        .or(() -> call.header("Mcp-Session-Id").map(it -> "session:" + Names.take("session", it)));
  }

  /**
   * Reads a duration from the query parameter {@code NAME} or the header {@code Signalbox-NAME}, in
   * seconds or in ISO 8601 format.
   */
  public static Optional<Duration> span(Call call, String name, Duration most) {
    return call.query(name)
        .or(() -> call.header("Signalbox-" + name))
        .map(
            text -> {
              Problem wrong =
                  Problem.invalid(
                      "%s must be from 1 to %d seconds, given as a number or as a duration such as PT1M."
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
