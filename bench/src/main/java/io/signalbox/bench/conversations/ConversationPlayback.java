package io.signalbox.bench.conversations;

import io.signalbox.bench.conversations.ConversationOutcome.Fault;
import io.signalbox.bench.conversations.ConversationOutcome.Question;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.protocol.guardrail.PseudonymStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/** One play of a conversation, with its own model, service and end user. */
final class ConversationPlayback {
  private static final Duration WRITE_TIME = Duration.ofMillis(500);

  final RecordedConversation recording;
  final String endUser;
  final RecordedService service;
  final RecordedModel model;

  private final List<Question> questions = new CopyOnWriteArrayList<>();
  private Optional<String> failure = Optional.empty();
  private Optional<String> limit = Optional.empty();
  private boolean pseudonymShown;

  /** The agent with which the customer talks. */
  interface Agent {
    /** Returns the text that the customer reads. */
    String send(String message) throws IOException, InterruptedException;

    /** Returns the documented number of model calls that one message may cause. */
    default int maxModelCalls() throws IOException, InterruptedException {
      return Integer.MAX_VALUE;
    }
  }

  ConversationPlayback(RecordedConversation recording, String endUser, Set<String> reads) {
    this.recording = recording;
    this.endUser = endUser;
    this.service = new RecordedService(reads, WRITE_TIME);
    this.model = new RecordedModel(recording.domain(), service);
  }

  /** Sends the customer's messages, until one of them does not get all its recorded replies. */
  void play(Agent agent) throws InterruptedException {
    int number = 0;
    try {
      for (Turn turn : recording.turns()) {
        number++;
        model.begin(turn);
        String reply = agent.send(turn.message());
        pseudonymShown |= PseudonymStore.PSEUDONYM.matcher(reply).find();
        int needed = turn.replies().size();
        if (model.toolsWithheld() && model.callsInTurn() == agent.maxModelCalls()) {
          limit =
              Optional.of(
                  "Message %d needs %d model calls, and limits.modelCalls is %d."
                      .formatted(number, needed, model.callsInTurn()));
          return;
        }
        if (model.callsInTurn() < needed) {
          throw new IOException(
              "It ended after %d of %d replies with: %s"
                  .formatted(model.callsInTurn(), needed, reply));
        }
      }
    } catch (IOException e) {
      failure = Optional.of("Message %d failed. %s".formatted(number, e.getMessage()));
    }
  }

  void record(Question question) {
    questions.add(question);
  }

  ConversationOutcome outcome() {
    return outcome(false);
  }

  /** With {@code hasRules}, a write that was stopped is no fault. */
  ConversationOutcome outcome(boolean hasRules) {
    List<Fault> faults = new ArrayList<>(service.faults(hasRules));
    failure.ifPresent(it -> faults.add(new Fault(Fault.Kind.UNFINISHED, it)));
    return new ConversationOutcome(
        recording.id(),
        recording.good() && recording.writes(),
        service.effects(),
        List.copyOf(faults),
        List.copyOf(questions),
        model.personalData(),
        pseudonymShown,
        limit,
        service.writes());
  }
}
