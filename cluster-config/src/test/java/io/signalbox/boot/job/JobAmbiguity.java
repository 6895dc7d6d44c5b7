package io.signalbox.boot.job;

import io.signalbox.boot.job.AgentScenario.Identity;
import io.signalbox.boot.job.AgentScenario.Prompts;
import io.signalbox.boot.job.AgentScenario.Waiting;
import java.util.Arrays;
import java.util.List;

/**
 * The kinds of scenario that can send a request which has two meanings. {@link JobAmbiguityTest}
 * shows such a request for each. A kind depends only on the scenario, so it also includes histories
 * whose timing avoids that request.
 */
enum JobAmbiguity {
  /** A second conversation with the same prompt, or a restart of the first. */
  SAME_PROMPT_WITHOUT_IDENTITY,
  /** A parallel conversation with the same prompt, or a retry of the first one's requests. */
  SAME_PROMPT_IN_PARALLEL,
  /** A restart behind a proxy that keeps its connection, or the same work once more. */
  RESTART_ON_SAME_CONNECTION,
  /** A finished task that is started again in other words, or the next task. */
  REWORDED_RESTART,
  /** The replayed request of one conversation, or the equal one of another. */
  ORDER_AFTER_RESTART,
  /** The request of a conversation whose model was slow, or another conversation's poll. */
  POLL_OR_SLOW_CONVERSATION,
  /** Without a model, a second equal call from an unknown sender, or a restart. */
  DIRECT_CALL_WITHOUT_IDENTITY,
  /** Without a model, a write in a new session, or a restart that changed the arguments. */
  DIRECT_CALL_IN_NEW_SESSION,
  /** Without a model, a second equal write, or a poll for the pending one. */
  DIRECT_CALL_OR_POLL,
  /** Without a model, another write with a new call id, or a rewording of the pending one. */
  DIRECT_CALL_OR_REWORDING,
  /** Without a model, a restart's first write, or a poll from a client that had to reconnect. */
  DIRECT_RESTART_OR_RECONNECT;

  static List<JobAmbiguity> of(AgentScenario scenario) {
    return Arrays.stream(values())
        .filter(it -> scenario.hasWrite() && it.occursIn(scenario))
        .toList();
  }

  private boolean occursIn(AgentScenario it) {
    Identity identity = it.client().identity();
    boolean model = it.client().modelInJob();
    boolean ids = it.client().callIds();
    boolean restart = it.hasRestart();
    boolean samePrompt = it.prompts() == Prompts.IDENTICAL && it.work().size() > 1;
    boolean reworded = it.prompts() == Prompts.REWORDED_AT_EACH_START;
    boolean racing = it.hasEqualWritesInParallelConversations();
    return switch (this) {
      case SAME_PROMPT_WITHOUT_IDENTITY -> samePrompt && it.isAnonymous();
      case SAME_PROMPT_IN_PARALLEL -> samePrompt && it.parallel() && !it.isNamed();
      case RESTART_ON_SAME_CONNECTION -> restart && identity == Identity.PROXY;
      case REWORDED_RESTART ->
          restart
              && reworded
              && !it.isNamed()
              && (!it.keepsSession()
                  || it.conversations()
                      .anyMatch(calls -> calls.size() == 1 && calls.getFirst() > 0));
      case ORDER_AFTER_RESTART ->
          restart && racing && !reworded && (!ids || (!model && it.isNamed()));
      case POLL_OR_SLOW_CONVERSATION ->
          model
              && !restart
              && racing
              && !ids
              && it.client().waiting() == Waiting.CLIENT_POLLS
              && !it.isNamed()
              && !it.keepsSession();
      case DIRECT_CALL_WITHOUT_IDENTITY ->
          !model
              && it.isAnonymous()
              && (it.hasEqualWrites() ? !(ids && restart) : !ids && !restart && it.wanted(0) > 1);
      case DIRECT_CALL_IN_NEW_SESSION ->
          !model && !restart && identity == Identity.SESSION_PER_CALL && it.hasDifferentWrites();
      case DIRECT_CALL_OR_POLL ->
          !model
              && ((racing && it.hasSlowTools())
                  || (restart
                      && ids
                      && !it.isNamed()
                      && (racing || it.hasEqualWritesInOneRound())));
      case DIRECT_CALL_OR_REWORDING ->
          !model
              && !restart
              && ids
              && it.isConcurrent()
              && it.hasSlowTools()
              && it.hasDifferentWrites();
      case DIRECT_RESTART_OR_RECONNECT ->
          !model && restart && !ids && !it.isNamed() && it.hasEqualWrites();
    };
  }
}
