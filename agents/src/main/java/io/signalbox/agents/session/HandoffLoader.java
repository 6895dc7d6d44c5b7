package io.signalbox.agents.session;

import io.signalbox.agents.session.PromptTokens.TokenShares;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.AgentCapabilities.HandoffFilter;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.EarlierCall;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Loads the conversation that a handoff carries from the journals of the agents that handed it off.
 * It blocks, so call it on a virtual thread.
 */
record HandoffLoader(
    SessionJournalReader journals,
    BlobStore blobs,
    SessionReplayCache sessions,
    DeletedMemoryFilter deletedMemories) {
  private static final int MAX_CHAIN = 100;

  /** The number of newest turns for which the receiver is reminded of its own earlier calls. */
  private static final int MAX_OWN_TURNS = 5;

  /** The number of newest turns whose results are never trimmed. */
  private static final int UNTRIMMED_TURNS = 2;

  /** One agent's part in a chain of handoffs, and the filters of all handoffs since. */
  private record Link(SessionId session, AgentExchange exchange, HandoffFilter filter) {}

  static Optional<MessageContext.MessageRef> source(AgentExchange exchange) {
    var hop = exchange.messageContext().hop();
    return hop.filter(it -> it.kind().equals("handoff")).map(MessageContext.Hop::from);
  }

  /**
   * Returns the conversation within the given size.
   *
   * @param inConversation the handoffs that a shared conversation ends with, which carry only work
   */
  HandedConversation load(
      AgentExchange receiver, List<MessageContext.MessageRef> inConversation, int maxTokens) {
    String agent = receiver.received().agent().name();
    // A filter keeps an agent's work from others. When it is handed back, it must not repeat it.
    List<Link> direct =
        source(receiver).map(this::chain).orElse(List.of()).stream()
            .map(
                it ->
                    it.session().agent().equals(agent)
                        ? new Link(it.session(), it.exchange(), HandoffFilter.NONE)
                        : it)
            .toList();
    List<Link> links =
        Stream.concat(direct.stream(), inConversation.stream().flatMap(it -> chain(it).stream()))
            .toList();
    if (links.isEmpty()) {
      return HandedConversation.NONE;
    }
    List<String> parts = links.stream().map(HandoffLoader::describe).toList();
    String work = String.join("", TokenShares.shorten(parts, maxTokens / 2));
    var allFiles = links.stream().flatMap(HandoffLoader::files).distinct();
    List<Attachment> files = allFiles.limit(Attachment.MAX_COUNT).toList();
    var senders = links.stream().map(it -> it.exchange().received()).toList();
    if (direct.isEmpty()) {
      return new HandedConversation(
          Optional.empty(), "", List.of(), "", work, files, List.of(), senders);
    }
    Link first = direct.getFirst();
    SessionHistory history = sessions.load(journals, first.session()).shownHistory();
    boolean limitsTurns = first.filter().turns().isPresent();
    String notes = limitsTurns ? "" : PromptTokens.shorten(history.earlier().text(), maxTokens / 4);
    List<ShownContent> shown = new ArrayList<>();
    shown.add(ShownContent.of(ShownContent.Kind.MESSAGE, notes, history.sensitive()));
    history.earlier().shownAnswers().forEach(shown::add);
    int left = maxTokens - PromptTokens.of(work) - PromptTokens.of(notes);
    List<RememberedTurn> wanted =
        newest(history.turns(), first.filter().turns().orElse(Integer.MAX_VALUE));
    boolean crowded = wanted.stream().mapToInt(RememberedTurn::tokens).sum() > left;
    List<PlainTurn> turns = new ArrayList<>();
    // The oldest turn usually states the task, so some tokens are reserved for it.
    int reserved = crowded && wanted.size() > 1 ? left / 5 : 0;
    left -= reserved;
    for (int i = wanted.size() - 1; i >= 0; i--) {
      int age = wanted.size() - 1 - i;
      if (left <= 0 && i > 0) {
        continue;
      }
      RememberedTurn turn =
          crowded && age >= UNTRIMMED_TURNS ? wanted.get(i).trim() : wanted.get(i);
      RememberedTurn loaded = resolve(receiver, List.of(turn)).getFirst();
      PlainTurn plain =
          PlainTurn.of(first.filter().tools() ? loaded : MemoryRecall.removeFrom(loaded));
      boolean isOwnTurn = first.session().agent().equals(agent);
      String own = age < MAX_OWN_TURNS && !isOwnTurn ? ownCalls(receiver, loaded, shown) : "";
      String ownTitle = own.isBlank() ? "" : "\nThe tool calls of the agent " + agent + ":\n";
      String calls = ((first.filter().tools() ? plain.calls() : "") + ownTitle + own).strip();
      int room = Math.max(0, left) + (i == 0 ? reserved : 0);
      plain =
          plain.withCalls(calls).limitedTo(Math.max(RememberedTurn.OVERSIZED_EXCERPT_TOKENS, room));
      left -= plain.tokens();
      turns.addFirst(plain);
      shown.addAll(1, ShownContents.of(loaded, first.filter().tools()).toList());
    }
    int omitted = wanted.size() - turns.size();
    String summary =
        omitted == 0
            ? notes
            : notes + "\n(" + omitted + " exchanges after the first are left out.)";
    String request = PromptTokens.shorten(request(first), maxTokens / 2);
    return new HandedConversation(
        Optional.of(first.session()), summary, turns, request, work, files, shown, senders);
  }

  /** Returns whether the sender of a message between agents had read only trusted content. */
  boolean isTrusted(MessageContext.Hop hop) {
    List<Link> links = chain(hop.from());
    return !links.isEmpty()
        && links.stream()
            .map(it -> new TurnTrust(it.exchange()))
            .allMatch(it -> it.hasAnswer() && it.isTrusted());
  }

  /** Returns whether the handed history is trusted. It can grow while the receiver waits. */
  boolean isHistoryTrusted(AgentExchange receiver) {
    return source(receiver).map(this::chain).orElse(List.of()).stream()
        .limit(1)
        .allMatch(it -> sessions.load(journals, it.session()).history().showsOnlyTrusted());
  }

  private List<RememberedTurn> resolve(AgentExchange receiver, List<RememberedTurn> turns) {
    return deletedMemories.apply(
        receiver, Blocking.await(blobs.resolve(receiver.received().run().tenant(), turns)));
  }

  private static <T> List<T> newest(List<T> all, int count) {
    return all.subList(Math.max(0, all.size() - count), all.size());
  }

  /** An earlier handoff to the same agent ran in a session that has the name of its run. */
  private String ownCalls(AgentExchange receiver, RememberedTurn turn, List<ShownContent> shown) {
    String agent = receiver.received().agent().name();
    boolean answered =
        turn.handoffResult()
            .filter(it -> it.path(HandoffResults.ANSWERED_BY).asText().equals(agent))
            .isPresent();
    var work = turn.work().filter(it -> answered || it.handedTo().equals(Optional.of(agent)));
    Optional<String> key = work.map(TurnRecord::key);
    if (key.isEmpty()) {
      return "";
    }
    String tenant = receiver.received().run().tenant();
    var session = new SessionId(tenant, agent, key.get().substring(0, key.get().lastIndexOf('-')));
    List<RememberedTurn> own = resolve(receiver, sessions.load(journals, session).memory());
    own.forEach(it -> shown.addAll(ShownContents.ofCalls(it).toList()));
    return own.stream().map(it -> PlainTurn.of(it).calls()).collect(Collectors.joining("\n"));
  }

  /** Returns the agents that passed the message on, beginning with the first. */
  private List<Link> chain(MessageContext.MessageRef last) {
    List<Link> links = new ArrayList<>();
    HandoffFilter filter = HandoffFilter.NONE;
    for (var next = Optional.of(last); next.isPresent() && links.size() < MAX_CHAIN; ) {
      SessionId session = next.get().session();
      List<SessionEvent> events =
          Blocking.await(blobs.resolve(session.tenant(), journals.eventsOf(next.get())));
      if (events.isEmpty()
          || !(events.getFirst() instanceof SessionEvent.MessageReceived received)) {
        break;
      }
      HandoffFilter own = received.agent().abilities().handoffFilter().orElse(HandoffFilter.NONE);
      var limits = Stream.concat(filter.turns().stream(), own.turns().stream());
      filter = new HandoffFilter(filter.tools() && own.tools(), limits.min(Integer::compare));
      var exchange = AgentExchange.of(received.withResolvedMessage(), events);
      links.addFirst(new Link(session, exchange, filter));
      next = source(links.getFirst().exchange());
    }
    return links;
  }

  private static String request(Link link) {
    var received = link.exchange().received();
    return (received.message() + (received.data().isEmpty() ? "" : "\n\n" + received.data()))
        .strip();
  }

  /** The text of a handoff within a conversation is left out, because it is a remark there. */
  private static String commentary(Link link, List<ModelRound> rounds) {
    return rounds.stream()
        .filter(it -> link.filter().tools() || it.handsOff())
        .filter(it -> it.calls().stream().noneMatch(c -> c.isHandoffWith(HandoffResults.HANDED_TO)))
        .map(ModelRound::commentary)
        .filter(it -> !it.isEmpty())
        .map(it -> link.session().agent() + " wrote: " + it + "\n")
        .collect(Collectors.joining());
  }

  private static String describe(Link link) {
    var received = link.exchange().received();
    List<ModelRound> rounds = TurnRecord.of(link.exchange()).rounds();
    List<EarlierCall> retried = link.exchange().earlierCalls();
    String calls =
        (retried.isEmpty() ? "" : EarlierCallsText.of(retried) + "\n") + PlainTurn.describe(rounds);
    String data = received.data().isEmpty() ? "" : received.data().toString();
    String shownCalls = link.filter().tools() ? calls : "";
    return "%s was asked: %s %s\n%s\n%s"
        .formatted(
            link.session().agent(), received.message(), data, shownCalls, commentary(link, rounds));
  }

  private static Stream<Attachment> files(Link link) {
    TurnRecord turn = TurnRecord.of(link.exchange());
    return Stream.concat(
        turn.input().files().stream(),
        turn.calls()
            .filter(it -> link.filter().tools() && !it.endsTurn())
            .flatMap(it -> ShownValue.ofResult(it, turn.input().maxTokens()).media().stream()));
  }

  /**
   * What an agent gets from the agents that handed off to it.
   *
   * @param origin the session in which the conversation began
   * @param notes the summary and the pinned facts of older turns
   * @param request the message that the first of those agents was answering, with its data
   * @param work the messages that those agents were answering, and their calls for them
   * @param files the attachments of those messages and the files in the results of those calls
   * @param shown the turns and the notes, as the run needs them
   * @param senders the messages of those agents, which name their guardrails
   */
  record HandedConversation(
      Optional<SessionId> origin,
      String notes,
      List<PlainTurn> turns,
      String request,
      String work,
      List<Attachment> files,
      List<ShownContent> shown,
      List<SessionEvent.MessageReceived> senders) {
    static final HandedConversation NONE =
        new HandedConversation(
            Optional.empty(), "", List.of(), "", "", List.of(), List.of(), List.of());
  }
}
