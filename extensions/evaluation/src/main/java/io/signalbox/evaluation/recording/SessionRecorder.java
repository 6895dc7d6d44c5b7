package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.session.PortableCheckpoints;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.ChatContext;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.MessageContext.MessageRef;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.SessionRecording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.replay.RecordedReplyMatcher;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records messages of a session so that they can be sent again: those that reached the model, how
 * they ended, and what the session remembered before the first. Methods block.
 */
record SessionRecorder(ActivityStores stores, AgentTurnReader turns) {
  private static final List<String> MESSAGE_FIELDS = List.of("message", "data", "attachments");
  private static final int MAX_FORKS = 100;

  /** Returns the message in the arguments of a call to an agent. */
  static ObjectNode message(JsonNode arguments) {
    ObjectNode message = Json.object();
    MESSAGE_FIELDS.stream()
        .filter(arguments::hasNonNull)
        .forEach(it -> message.set(it, arguments.get(it)));
    return message;
  }

  SessionRecording readSession(SessionId session) {
    JournalledMessageCollector journal = collect(session);
    if (journal.all().findAny().isEmpty() && journal.forkPoint().isEmpty()) {
      throw RefusalException.notFound("There is no session " + session.session() + ".")
          .withCode(ErrorCode.SESSION_NOT_FOUND);
    }
    List<JournalledMessage> messages = journal.current().toList();
    for (JournalledMessage it : messages) {
      if (it.isInConversation) {
        throw RecordingBuilder.unavailable(
            "This session took part in the conversation of run %s, and cannot be replayed without it. Save that run instead."
                .formatted(it.run.id()));
      }
    }
    return record("session", session.agent() + "/" + session.session(), session, journal, messages);
  }

  /** The answers to a remote agent's questions are the run's later messages. */
  Optional<SessionRecording> readMessages(RunId run, SessionId session) {
    JournalledMessageCollector journal = collect(session);
    Stream<JournalledMessage> ofRun =
        journal.all().filter(it -> it.run.equals(run) && it.hasReachedModel && !it.isFromAgent);
    var messages = Optional.of(ofRun.toList()).filter(it -> !it.isEmpty());
    return messages.map(it -> record("run", run.id(), session, journal, it));
  }

  private JournalledMessageCollector collect(SessionId session) {
    JournalledMessageCollector journal = new JournalledMessageCollector(session);
    turns.forEachEvent(session, (event, _) -> journal.add(event));
    return journal;
  }

  private SessionRecording record(
      String kind,
      String id,
      SessionId session,
      JournalledMessageCollector journal,
      List<JournalledMessage> messages) {
    RunRecorder recorder = new RunRecorder(stores, turns, Set.of());
    ObjectNode input = Json.object().put("agent", session.agent());
    ArrayNode sent = input.putArray("messages");
    Optional<JsonNode> output = Optional.empty();
    for (JournalledMessage it : messages) {
      JournalledCall call = recorder.read(it.run).find(it.callId()).orElse(null);
      if (call == null) {
        throw RecordingBuilder.unavailable(
            "Run %s, which sent a message to this session, was deleted.".formatted(it.run.id()));
      }
      recorder.include(it.run, call.id());
      ObjectNode message = message(call.arguments());
      it.edited.ifPresent(text -> message.put("message", text));
      recorder
          .read(it.run)
          .start()
          .flatMap(start -> ChatContext.ofInput(start.input()).clientTools())
          .ifPresent(tools -> message.putObject(ChatContext.FIELD).set(ClientTool.FIELD, tools));
      output = call.result();
      if (output.isEmpty()) {
        message.set(RecordedFailure.FIELD, Json.tree(it.describeFailure()));
      }
      sent.add(message);
    }
    Recording recording = recorder.buildMessages(kind, id, input, output, session);
    return messages.isEmpty()
        ? SessionRecording.of(recording)
        : withHistory(recording, session, journal, messages.getFirst());
  }

  private SessionRecording withHistory(
      Recording recording,
      SessionId session,
      JournalledMessageCollector journal,
      JournalledMessage first) {
    Optional<JsonNode> conversation =
        PortableCheckpoints.readBefore(turns.journals(), session, first.key);
    if (conversation.isEmpty()) {
      return SessionRecording.of(recording);
    }
    List<JournalledMessage> earlier =
        new ArrayList<>(journal.through(MessageRef.BEFORE + first.key));
    Set<SessionId> sessions = new HashSet<>(Set.of(session));
    for (var point = journal.forkPoint();
        point.isPresent() && sessions.add(point.get().session()); ) {
      if (sessions.size() > MAX_FORKS) {
        throw RecordingBuilder.unavailable(
            "The session's history has passed through %d or more forks.".formatted(MAX_FORKS));
      }
      JournalledMessageCollector source = collectUnlessErased(point.get().session());
      earlier.addAll(source.through(point.get().key()));
      point = source.forkPoint();
    }
    // A history repeats replies in its turns and its summary, where they cannot be told apart.
    if (journal.inheritsHeldReply() || earlier.stream().anyMatch(it -> it.hasHeldReply)) {
      return SessionRecording.of(recording)
          .withholdHistory("A guardrail has held one of its replies.");
    }
    var history = new RecordedHistory(conversation, first.remoteReply, Optional.empty());
    ObjectNode input = Json.object().setAll((ObjectNode) recording.input());
    input.set(
        RecordedHistory.FIELD,
        Json.tree(Blocking.await(stores.blobs().resolve(session.tenant(), history))));
    Set<String> runs = earlier.stream().map(it -> it.run.id()).collect(Collectors.toSet());
    return new SessionRecording(recording.withInput(input), runs, sessions);
  }

  /** A fork has its own copy of the history, and so outlives its source. */
  private JournalledMessageCollector collectUnlessErased(SessionId session) {
    try {
      return collect(session);
    } catch (RefusalException e) {
      if (!e.refusal().code().equals(ErrorCode.CONTENT_ERASED.asField())) {
        throw e;
      }
      return new JournalledMessageCollector(session);
    }
  }

  /**
   * Collects the messages of one session from its events. Rewinds make them a tree, in which each
   * message follows the one that the session had answered last. It has no side effects.
   */
  private static final class JournalledMessageCollector {
    private final SessionId session;
    private final Map<String, JournalledMessage> messages = new LinkedHashMap<>();
    private final Set<JournalledMessage> begun = new LinkedHashSet<>();
    private Optional<JournalledMessage> latest = Optional.empty();
    private Optional<MessageRef> forkPoint = Optional.empty();
    private Optional<JsonNode> remoteReply = Optional.empty();
    private boolean inheritsHeldReply;

    JournalledMessageCollector(SessionId session) {
      this.session = session;
    }

    void add(SessionEvent event) {
      if (event instanceof SessionEvent.MessageReceived it) {
        begun.removeIf(earlier -> it.replaces(earlier.key));
        messages.put(it.key(), new JournalledMessage(it));
      } else if (event instanceof SessionEvent.Continued it) {
        onContinued(it);
      }
      JournalledMessage message = messages.get(event.key());
      if (message == null || message.hasEnded) {
        return;
      }
      if (!message.hasReachedModel) {
        message.remoteReply = remoteReply;
      }
      message.previous = latest;
      message.add(event);
      if (message.hasReachedModel) {
        begun.add(message);
      }
      if (message.hasEnded) {
        latest = Optional.of(message);
        remoteReply = message.findRemoteMetadata().or(() -> remoteReply);
      }
    }

    private void onContinued(SessionEvent.Continued event) {
      if (event.from().equals(session)) {
        latest = resolve(event.through());
      } else {
        forkPoint = Optional.of(new MessageRef(event.from(), event.through()));
        Stream<JsonNode> entries = event.past().path("transcript").valueStream();
        inheritsHeldReply |= entries.anyMatch(it -> HeldResults.isHeldReply(it.path("metadata")));
      }
    }

    /** Returns the last message that the checkpoint with this key includes. */
    private Optional<JournalledMessage> resolve(String point) {
      if (point.startsWith(MessageRef.BEFORE)) {
        JournalledMessage next = messages.get(point.substring(MessageRef.BEFORE.length()));
        return next == null ? latest : next.previous;
      }
      return Optional.ofNullable(messages.get(point)).or(() -> latest);
    }

    /**
     * Returns the messages up to a checkpoint in their order. An empty key means the latest one.
     */
    List<JournalledMessage> through(String point) {
      List<JournalledMessage> chain = new ArrayList<>();
      for (var it = resolve(point); it.isPresent(); it = it.get().previous) {
        chain.add(it.get());
      }
      return chain.reversed();
    }

    /**
     * Returns the messages that have reached the model, in that order, unless a rewind or an edit
     * has discarded them. A turn that waits can end after later ones.
     */
    Stream<JournalledMessage> current() {
      Set<JournalledMessage> kept = new HashSet<>(through(""));
      return begun.stream()
          .filter(it -> kept.contains(it) || (!it.hasEnded && it.equals(messages.get(it.key))));
    }

    Stream<JournalledMessage> all() {
      return messages.values().stream();
    }

    /** Returns the point in another session from which this one was forked. */
    Optional<MessageRef> forkPoint() {
      return forkPoint;
    }

    boolean inheritsHeldReply() {
      return inheritsHeldReply;
    }
  }

  /** What a session's journal says about one message. It is filled in while the journal is read. */
  private static final class JournalledMessage {
    final String key;
    final RunId run;
    final boolean isFromAgent;

    /** Whether the model was also shown a conversation, which belongs to the run. */
    final boolean isInConversation;

    /** The message after which this one was answered. A rewind makes it another than the last. */
    Optional<JournalledMessage> previous = Optional.empty();

    /** The metadata of the last reply from a remote agent when this message began. */
    Optional<JsonNode> remoteReply = Optional.empty();

    /** The text that an operator put in the message's place. */
    Optional<String> edited = Optional.empty();

    boolean hasReachedModel;
    boolean hasHeldReply;
    boolean hasEnded;

    private boolean isSummarising;
    private int replies;
    private Optional<ModelAnswer> lastAnswer = Optional.empty();
    private Optional<Outcome> outcome = Optional.empty();

    JournalledMessage(SessionEvent.MessageReceived received) {
      this.key = received.key();
      this.run = received.run();
      this.isFromAgent = received.brief().flatMap(MessageContext::hop).isPresent();
      this.isInConversation =
          received.brief().flatMap(MessageContext::conversationAccess).isPresent();
    }

    /** Returns the id of the call with which the run sent the message. */
    long callId() {
      return Long.parseLong(key.substring(key.lastIndexOf('-') + 1));
    }

    void add(SessionEvent event) {
      switch (event) {
        case SessionEvent.ModelAsked it -> {
          hasReachedModel = true;
          isSummarising = it.purpose().equals(Optional.of(RecordedReplyMatcher.SUMMARY));
        }
        case SessionEvent.ModelReplied it when !isSummarising -> {
          lastAnswer = Optional.of(it.answer());
          replies += it.answer() instanceof ModelAnswer.Failed ? 0 : 1;
          hasHeldReply |=
              it.answer() instanceof ModelAnswer.Text text
                  && HeldResults.isHeldReply(text.metadata());
        }
        case SessionEvent.ToolSettled _ -> lastAnswer = Optional.empty();
        case SessionEvent.Steered it when it.act() == Mailbox.Act.EDIT -> edited = it.message();
        case SessionEvent.Replied it -> {
          hasEnded = true;
          outcome = Optional.of(it.outcome());
        }
        case SessionEvent.Abandoned _ -> hasEnded = true;
        default -> {} // Other events do not change how the message ends.
      }
    }

    /** Returns the metadata of the reply, if a remote agent gave it. */
    Optional<JsonNode> findRemoteMetadata() {
      return outcome.orElse(null) instanceof Outcome.Succeeded it
              && it.result().at("/metadata/provider").asText().equals("a2a")
          ? Optional.of(it.result().path("metadata"))
          : Optional.empty();
    }

    /** Describes the end of a message for which its run got no reply. */
    RecordedFailure describeFailure() {
      ModelAnswer last = lastAnswer.orElse(null);
      if (last instanceof ModelAnswer.Failed it && (it.mayPass() || it.limited().isPresent())) {
        return new RecordedFailure(RecordedFailure.OUTAGE, replies);
      }
      if (outcome.orElse(null) instanceof Outcome.Failed it
          && it.status() == 409
          && !(last instanceof ModelAnswer.Failed)) {
        // A newer message interrupts this one before the calls of its last reply have started.
        boolean isCutOff =
            last instanceof ModelAnswer.Text text && text.metadata().has(ModelAnswer.CUT_OFF);
        int unused = isCutOff || last instanceof ModelAnswer.ToolCalls ? 1 : 0;
        return new RecordedFailure(RecordedFailure.INTERRUPTION, replies - unused);
      }
      return new RecordedFailure(
          outcome.isEmpty() ? RecordedFailure.INTERRUPTION : RecordedFailure.AGENT, replies);
    }
  }
}
