package io.signalbox.replay;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.recording.RecordedReply;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.ReplayMatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the recorded reply to a replay's model request. A request that differs from every recorded
 * one gets the reply from the same place in the conversation, so that a reworded prompt or another
 * framework version changes nothing. Thread-safe and pure.
 */
public final class RecordedReplyMatcher {
  /** The {@code metadata.purpose} of the request for a summary of an agent's session. */
  public static final String SUMMARY = "summary";

  private static final double MIN_SIMILARITY = 0.6;

  /** A request's words are compared with those of at most this many steps. */
  private static final int MAX_CANDIDATES = 200;

  private final Recording recording;
  private final Supplier<List<Candidate>> candidates = Suppliers.memoize(this::index);

  private record Candidate(
      int index, RecordedStep.ModelStep step, RequestFeatures features, boolean isSummary) {}

  public RecordedReplyMatcher(Recording recording) {
    this.recording = recording;
  }

  private List<Candidate> index() {
    List<Candidate> all = new ArrayList<>();
    Map<String, Integer> responses = new HashMap<>();
    for (int i = 0; i < recording.steps().size(); i++) {
      if (recording.steps().get(i) instanceof RecordedStep.ModelStep it
          && it.outcome().isPresent()) {
        ObjectNode request = withHistory(recording.request(i), responses);
        boolean isSummary = request.at("/metadata/purpose").asText().equals(SUMMARY);
        all.add(new Candidate(i, it, RequestFeatures.of(it.api(), request), isSummary));
        if (it.api() == ModelApi.RESPONSES && it.response().isPresent()) {
          int index = i;
          ResponsesHistory.clientIds(it.response().get()).forEach(id -> responses.put(id, index));
        }
      }
    }
    return all;
  }

  /** A provider held the history of some requests. No provider holds that of a replay. */
  private ObjectNode withHistory(ObjectNode request, Map<String, Integer> responses) {
    if (responses.isEmpty()) {
      return request;
    }
    try {
      Function<String, EarlierExchange> findExchange =
          id -> {
            int index =
                Optional.ofNullable(responses.get(id))
                    .orElseThrow(() -> RefusalException.notFound("There is no response " + id));
            return new EarlierExchange(
                RawJson.of(recording.request(index)),
                ((RecordedStep.ModelStep) recording.steps().get(index)).response().orElseThrow());
          };
      return ResponsesHistory.expand(RawJson.of(request), findExchange).tree();
    } catch (RefusalException _) {
      return request;
    }
  }

  /** Finds the reply to a client's request, preferring the steps that no other request has used. */
  public Optional<RecordedReply> find(RequestFeatures request, Set<Integer> used) {
    List<Candidate> all =
        candidates.get().stream()
            .filter(it -> it.features.singleCallApi().equals(request.singleCallApi()))
            .filter(it -> it.features.isWaiting() == request.isWaiting())
            .toList();
    List<Candidate> answered = all.stream().filter(it -> it.step.response().isPresent()).toList();
    List<Candidate> unused = answered.stream().filter(it -> !used.contains(it.index)).toList();
    Predicate<RequestFeatures> isEqual = it -> it.digest().equals(request.digest());
    Predicate<RequestFeatures> continuesSameReply =
        it -> !it.previous().isEmpty() && it.previous().equals(request.previous());
    Predicate<RequestFeatures> hasSameDepth = it -> it.depth() == request.depth();
    Predicate<RequestFeatures> isSimilar =
        it -> it.singleCallApi().isEmpty() && it.similarity(request) >= MIN_SIMILARITY;
    return closest(unused, request, isEqual)
        .or(() -> closest(unused, request, continuesSameReply.and(hasSameDepth)))
        .or(() -> closest(answered, request, isEqual))
        // A failure is repeated only if the agent never got an answer to that request.
        .or(() -> closest(all, request, isEqual))
        .or(() -> closest(unused, request, continuesSameReply))
        .or(() -> closest(unused, request, hasSameDepth))
        .or(() -> closest(unused, request, isSimilar))
        .map(it -> reply(it, isEqual.test(it.features) ? ReplayMatch.EXACT : ReplayMatch.SIMILAR));
  }

  /** Of equally close steps, the first one wins. */
  private static Optional<Candidate> closest(
      List<Candidate> steps, RequestFeatures request, Predicate<RequestFeatures> condition) {
    var candidates = steps.stream().filter(it -> condition.test(it.features)).limit(MAX_CANDIDATES);
    return candidates.max(Comparator.comparingDouble(it -> it.features.similarity(request)));
  }

  /**
   * Finds the next reply of one of the gateway's agents, preferring one to the same message. The
   * replies of sessions that ran at once are interleaved, so the place in the turn counts too. A
   * call that was never answered gets its failure, and not the reply to another message.
   *
   * @param call the number of this model call in its turn, from 1, without summaries and failures
   */
  public Optional<RecordedReply> findForAgent(
      String agent, String message, int call, Set<Integer> used) {
    List<Candidate> unused = unusedOf(agent, used).filter(it -> !it.isSummary).toList();
    Predicate<Candidate> hasSameMessage = it -> isAbout(it, message);
    Predicate<Candidate> hasSamePlace = it -> it.features.depth() == call - 1;
    Predicate<Candidate> isSameCall = hasSamePlace.and(hasSameMessage);
    return unused.stream()
        .filter(isSameCall)
        .findFirst()
        .or(() -> findFailure(agent, isSameCall))
        .or(() -> unused.stream().filter(hasSameMessage).findFirst())
        .or(() -> unused.stream().filter(hasSamePlace).findFirst())
        .or(() -> findFailure(agent, hasSamePlace).filter(_ -> unused.isEmpty()))
        .or(() -> unused.stream().findFirst())
        .map(it -> reply(it, hasSameMessage.test(it) ? ReplayMatch.EXACT : ReplayMatch.SIMILAR));
  }

  /** Finds the last failure of a call to which the agent never got an answer. */
  private Optional<Candidate> findFailure(String agent, Predicate<Candidate> isCall) {
    return candidates.get().stream()
        .filter(it -> it.step.agent().equals(Optional.of(agent)) && !it.isSummary)
        .filter(isCall)
        .reduce((_, last) -> last)
        .filter(it -> it.step.response().isEmpty());
  }

  /**
   * Finds the next summary of an agent's session, preferring one that preceded the same message.
   */
  public Optional<RecordedReply> findSummary(String agent, String message, Set<Integer> used) {
    List<Candidate> summaries = unusedOf(agent, used).filter(it -> it.isSummary).toList();
    return summaries.stream()
        .filter(it -> isAbout(it, message))
        .findFirst()
        .or(() -> summaries.stream().findFirst())
        .or(() -> findUnmarkedSummary(agent, message, used))
        .map(it -> reply(it, isAbout(it, message) ? ReplayMatch.EXACT : ReplayMatch.SIMILAR));
  }

  /** In an earlier version's recording, a summary is a turn's first reply, and not its last. */
  private Optional<Candidate> findUnmarkedSummary(String agent, String message, Set<Integer> used) {
    List<Candidate> turn =
        unusedOf(agent, used).filter(it -> isAbout(it, message)).limit(2).toList();
    if (turn.size() != 2 || turn.getLast().features.depth() != 1) {
      return Optional.empty();
    }
    var reply = RecordedMessages.reply(turn.getFirst().step);
    return reply.filter(it -> it.toolCalls().isEmpty()).map(_ -> turn.getFirst());
  }

  private Stream<Candidate> unusedOf(String agent, Set<Integer> used) {
    return candidates.get().stream()
        .filter(it -> it.step.agent().equals(Optional.of(agent)))
        .filter(it -> it.step.response().isPresent() && !used.contains(it.index));
  }

  private boolean isAbout(Candidate step, String message) {
    return recording.request(step.index).at("/messages/0/content").asText().equals(message);
  }

  private RecordedReply reply(Candidate found, ReplayMatch match) {
    return new RecordedReply(found.index, found.step, recording.request(found.index), match);
  }
}
