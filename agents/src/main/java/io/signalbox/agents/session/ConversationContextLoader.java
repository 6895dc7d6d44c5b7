package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Loads the context that an agent receives besides its message. It blocks, so call it on a virtual
 * thread.
 */
record ConversationContextLoader(
    SharedAgentServices services, BlobStore blobs, GuardrailEnforcer guardrails) {
  private static final int MAX_MESSAGES = 150;

  /**
   * The number of characters of the newest messages that are shown in full. Older messages are
   * truncated.
   */
  private static final int FULL_TEXT_BUDGET = 80_000;

  private static final int EXCERPT_LENGTH = 200;

  /** The maximum number of consecutive handoffs whose work is shown, newest first. */
  private static final int MAX_HANDOFFS = 8;

  static boolean isNeeded(AgentExchange exchange) {
    return exchange.messageContext().conversationAccess().isPresent()
        || handoffSource(exchange).isPresent();
  }

  private static Optional<MessageContext.MessageRef> handoffSource(AgentExchange exchange) {
    return exchange
        .messageContext()
        .hop()
        .filter(it -> it.kind().equals("handoff"))
        .map(MessageContext.Hop::from);
  }

  ConversationContext load(AgentExchange exchange) {
    List<ConversationStore.Entry> entries = new ArrayList<>();
    long leftOut =
        exchange
            .messageContext()
            .conversationAccess()
            .map(
                it ->
                    readConversation(
                        new ConversationId(exchange.received().run(), it.conversation()),
                        it,
                        entries))
            .orElse(0L);
    boolean sensitive = entries.stream().anyMatch(it -> it.remark().sensitive());
    Optional<List<Long>> visiblePositions =
        exchange
            .messageContext()
            .conversationAccess()
            .flatMap(MessageContext.ConversationAccess::hears);
    entries.removeIf(
        it ->
            it.remark().privateExchange()
                || (it.remark().session().isPresent()
                    && visiblePositions
                        .filter(named -> !named.contains(it.position()))
                        .isPresent()));
    List<ConversationContext.ShownMessage> lines = new ArrayList<>();
    int remainingCharacters = FULL_TEXT_BUDGET;
    for (ConversationStore.Entry entry : entries.reversed()) {
      String text =
          SessionText.truncate(
              entry.remark().text(),
              entry.position() == 1
                  ? FULL_TEXT_BUDGET / 2
                  : Math.max(EXCERPT_LENGTH, remainingCharacters));
      remainingCharacters -= text.length();
      lines.addFirst(new ConversationContext.ShownMessage(entry.remark(), text));
    }
    Stream<MessageContext.MessageRef> chain =
        entries.reversed().stream()
            .map(ConversationStore.Entry::remark)
            .filter(it -> it.session().isPresent())
            .takeWhile(it -> it.kind().equals("handoff"))
            .limit(MAX_HANDOFFS)
            .map(it -> new MessageContext.MessageRef(it.session().orElseThrow(), it.key()));
    return new ConversationContext(
        lines,
        leftOut,
        Stream.concat(handoffSource(exchange).stream(), chain)
            .map(this::describeHandoffWork)
            .collect(Collectors.joining()),
        sensitive);
  }

  /**
   * Reads the first message, the messages that the workflow names, and the newest ones. Returns how
   * many were omitted.
   */
  private long readConversation(
      ConversationId id,
      MessageContext.ConversationAccess floor,
      List<ConversationStore.Entry> into) {
    ConversationStore conversations = services.conversations();
    long end = conversations.lastPosition(id);
    long from = Math.max(0, end - MAX_MESSAGES);
    Stream.concat(Stream.of(1L), floor.hears().orElse(List.of()).stream())
        .filter(it -> it > 0 && it <= from)
        .distinct()
        .sorted()
        .limit(MAX_MESSAGES)
        .forEach(it -> into.addAll(conversations.readAfter(id, it - 1, 1)));
    long leftOut = Math.max(0, from - into.size());
    for (long position = from; position < end; ) {
      List<ConversationStore.Entry> page =
          conversations.readAfter(id, position, (int) (end - position));
      into.addAll(page);
      position = page.isEmpty() ? end : page.getLast().position();
    }

    return leftOut;
  }

  /**
   * Describes the work of the agent that handed off, and of its predecessors, from their journals.
   */
  private String describeHandoffWork(MessageContext.MessageRef point) {
    List<SessionEvent> events =
        Blocking.await(
            blobs.resolve(point.session().tenant(), services.journals().eventsOf(point)));
    if (events.isEmpty() || !(events.getFirst() instanceof SessionEvent.MessageReceived received)) {
      return "";
    }
    AgentExchange previous = new AgentExchange(received.withResolvedMessage(), 0, events);
    return handoffSource(previous).map(this::describeHandoffWork).orElse("")
        + "%s was asked: %s %s\n%s\n"
            .formatted(
                point.session().agent(),
                previous.received().message(),
                received.data().isEmpty() ? "" : received.data(),
                SessionText.truncate(previous.toolResultsText(), FULL_TEXT_BUDGET / 2));
  }

  /** Applies the agent's input guardrails to the context, because it is input like the message. */
  ConversationContext applyGuardrails(AgentExchange exchange, ConversationContext context) {
    Optional<AppliedGuardrails> guards =
        exchange.received().guards().filter(it -> it.inspects(GuardrailStage.INPUT));
    if (guards.isEmpty()) {
      return context;
    }
    ObjectNode content = Json.object().put("handed", context.handoffWork());
    context.messages().forEach(it -> content.withArrayProperty("conversation").add(it.text()));
    // An approval of the message does not cover this context.
    var inspection =
        guardrails.inspect(
            exchange.received().run(),
            GuardrailStage.INPUT,
            new AppliedGuardrails(guards.get().where(), guards.get().rules(), false),
            content);
    if (!inspection.passed()) {
      throw new RefusalException(new Refusal.NotAllowed(inspection.reason(), "guardrail"));
    }
    return new ConversationContext(
        IntStream.range(0, context.messages().size())
            .mapToObj(
                i ->
                    new ConversationContext.ShownMessage(
                        context.messages().get(i).remark(),
                        inspection.content().path("conversation").path(i).asText()))
            .toList(),
        context.leftOut(),
        inspection.content().path("handed").asText(),
        context.sensitive());
  }
}
