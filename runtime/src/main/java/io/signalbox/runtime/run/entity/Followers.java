package io.signalbox.runtime.run.entity;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.runtime.run.JobFacts;
import io.signalbox.runtime.run.RunState;
import io.signalbox.runtime.run.Work;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the callers that follow a call of a run, and the output that its models have streamed so
 * far.
 */
final class Followers {
  /** The buffer limit per response. The rest is delivered with the complete response. */
  private static final int MOST_WORDS = 200_000;

  /** This many characters fit into one message between nodes. */
  private static final int AT_ONCE = 16_000;

  private static final int MOST = 1_000;
  private final RunId run;
  private final List<RunCommand.Follow> waiting = new ArrayList<>();
  private final Map<Long, StringBuilder> said = new HashMap<>();

  Followers(RunId run) {
    this.run = run;
  }

  /** Adds a follower. At the limit the oldest one is dropped, and it asks again. */
  void follow(RunCommand.Follow it, RunState state) {
    if (!tell(it, state)) {
      if (waiting.size() >= MOST) {
        waiting.removeFirst();
      }
      waiting.add(it);
    }
  }

  void hear(RunCommand.Said it, RunState state) {
    StringBuilder words =
        said.computeIfAbsent(
            Long.parseLong(it.key().substring(it.key().lastIndexOf('-') + 1)),
            _ -> new StringBuilder());
    if (words.length() == it.at() && it.at() < MOST_WORDS) {
      words.append(it.words());
    }
    tell(state);
  }

  void tell(RunState state) {
    said.keySet()
        .removeIf(
            id ->
                Optional.ofNullable(state.live().get(id))
                    .filter(a -> a.work() instanceof Work.Calling)
                    .isEmpty());
    waiting.removeIf(it -> tell(it, state));
  }

  private boolean tell(RunCommand.Follow it, RunState state) {
    if (state.begun().isEmpty()) {
      it.replyTo()
          .tell(
              new RunReply.Refused(
                  new Refusal.NotFound("There is no run " + run.id() + ".")
                      .withCode(ErrorCode.RUN_NOT_FOUND)));
      return true;
    }
    String words =
        (it.call() == 0
                ? said.values().stream().findAny()
                : Optional.ofNullable(said.get(it.call())))
            .filter(all -> all.length() > it.heard())
            .map(all -> piece(all, it.heard()))
            .orElse("");
    RunReply.IsCall call = JobFacts.stand(run, state, it.call(), false, words);
    boolean news =
        call.outcome().isPresent()
            || !words.isEmpty()
            || (call.waitsFor().isPresent() && !it.patient());
    if (news) {
      it.replyTo().tell(call);
    }
    return news;
  }

  private static String piece(StringBuilder all, int from) {
    int end = Math.min(all.length(), from + AT_ONCE);
    return all.substring(from, Character.isHighSurrogate(all.charAt(end - 1)) ? end - 1 : end);
  }
}
