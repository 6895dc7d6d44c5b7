package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.TaskState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the callers that follow a call of a run, and the output that its models have streamed so
 * far.
 */
final class CallFollowers {
  /** The buffer limit per response. The rest is delivered with the complete response. */
  private static final int MAX_BUFFERED_CHARS = 200_000;

  /** This many characters fit into one message between nodes. */
  private static final int MAX_CHUNK_CHARS = 16_000;

  private static final int MAX_FOLLOWERS = 1_000;
  private final RunId run;
  private final List<RunCommand.Follow> waiting = new ArrayList<>();
  private final Map<Long, StringBuilder> outputs = new HashMap<>();

  CallFollowers(RunId run) {
    this.run = run;
  }

  /** Adds a follower. At the limit the oldest one is dropped, and it asks again. */
  void follow(RunCommand.Follow it, RunState state) {
    if (!notifyOf(it, state)) {
      if (waiting.size() >= MAX_FOLLOWERS) {
        waiting.removeFirst();
      }
      waiting.add(it);
    }
  }

  void onModelOutput(RunCommand.Said it, RunState state) {
    StringBuilder output =
        outputs.computeIfAbsent(
            Long.parseLong(it.key().substring(it.key().lastIndexOf('-') + 1)),
            _ -> new StringBuilder());
    if (output.length() == it.at() && it.at() < MAX_BUFFERED_CHARS) {
      output.append(it.words());
    }
    notifyOf(state);
  }

  void notifyOf(RunState state) {
    outputs
        .keySet()
        .removeIf(
            id ->
                Optional.ofNullable(state.live().get(id))
                    .filter(execution -> execution.work() instanceof TaskState.Calling)
                    .isEmpty());
    waiting.removeIf(it -> notifyOf(it, state));
  }

  private boolean notifyOf(RunCommand.Follow it, RunState state) {
    if (state.begun().isEmpty()) {
      it.replyTo()
          .tell(
              new RunReply.Refused(
                  new Refusal.NotFound("There is no run " + run.id() + ".")
                      .withCode(ErrorCode.RUN_NOT_FOUND)));
      return true;
    }
    String output =
        (it.call() == 0
                ? outputs.values().stream().findAny()
                : Optional.ofNullable(outputs.get(it.call())))
            .filter(all -> all.length() > it.heard())
            .map(all -> chunk(all, it.heard()))
            .orElse("");
    RunReply.IsCall call = JobEventApplier.callStatus(run, state, it.call(), false, output);
    boolean hasUpdate =
        call.outcome().isPresent()
            || !output.isEmpty()
            || (call.waitsFor().isPresent() && !it.patient());
    if (hasUpdate) {
      it.replyTo().tell(call);
    }
    return hasUpdate;
  }

  private static String chunk(StringBuilder all, int from) {
    int end = Math.min(all.length(), from + MAX_CHUNK_CHARS);
    return all.substring(from, Character.isHighSurrogate(all.charAt(end - 1)) ? end - 1 : end);
  }
}
