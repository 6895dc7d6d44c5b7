package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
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
record Listening(Commons commons, Blobs blobs, Watch watch) {
  private static final int REMARKS = 150;

  /**
   * The number of characters of the newest messages that are shown in full. Older messages are
   * truncated.
   */
  private static final int IN_FULL = 80_000;

  private static final int GIST = 200;

  /** The maximum number of consecutive handoffs whose work is shown, newest first. */
  private static final int HANDOFFS = 8;

  static boolean needed(Exchange exchange) {
    return exchange.brief().floor().isPresent() || handedBy(exchange).isPresent();
  }

  private static Optional<Brief.Point> handedBy(Exchange exchange) {
    return exchange.brief().hop().filter(it -> it.kind().equals("handoff")).map(Brief.Hop::from);
  }

  Overheard to(Exchange exchange) {
    List<Conversations.Entry> entries = new ArrayList<>();
    long leftOut =
        exchange
            .brief()
            .floor()
            .map(
                it ->
                    read(
                        new ConversationId(exchange.received().run(), it.conversation()),
                        it,
                        entries))
            .orElse(0L);
    boolean sensitive = entries.stream().anyMatch(it -> it.remark().sensitive());
    Optional<List<Long>> hears = exchange.brief().floor().flatMap(Brief.Floor::hears);
    entries.removeIf(
        it ->
            it.remark().aside()
                || (it.remark().session().isPresent()
                    && hears.filter(named -> !named.contains(it.position())).isPresent()));
    List<Overheard.Line> lines = new ArrayList<>();
    int room = IN_FULL;
    for (Conversations.Entry entry : entries.reversed()) {
      String text =
          Words.cut(
              entry.remark().text(), entry.position() == 1 ? IN_FULL / 2 : Math.max(GIST, room));
      room -= text.length();
      lines.addFirst(new Overheard.Line(entry.remark(), text));
    }
    Stream<Brief.Point> chain =
        entries.reversed().stream()
            .map(Conversations.Entry::remark)
            .filter(it -> it.session().isPresent())
            .takeWhile(it -> it.kind().equals("handoff"))
            .limit(HANDOFFS)
            .map(it -> new Brief.Point(it.session().orElseThrow(), it.key()));
    return new Overheard(
        lines,
        leftOut,
        Stream.concat(handedBy(exchange).stream(), chain)
            .map(this::work)
            .collect(Collectors.joining()),
        sensitive);
  }

  /**
   * Reads the first message, the messages that the workflow names, and the newest ones. Returns how
   * many were omitted.
   */
  private long read(ConversationId id, Brief.Floor floor, List<Conversations.Entry> into) {
    Conversations all = commons.conversations();
    long end = all.end(id);
    long from = Math.max(0, end - REMARKS);
    Stream.concat(Stream.of(1L), floor.hears().orElse(List.of()).stream())
        .filter(it -> it > 0 && it <= from)
        .distinct()
        .sorted()
        .limit(REMARKS)
        .forEach(it -> into.addAll(all.after(id, it - 1, 1)));
    long leftOut = Math.max(0, from - into.size());
    for (long at = from; at < end; ) {
      List<Conversations.Entry> page = all.after(id, at, (int) (end - at));
      into.addAll(page);
      at = page.isEmpty() ? end : page.getLast().position();
    }

    return leftOut;
  }

  /**
   * Describes the work of the agent that handed off, and of its predecessors, from their journals.
   */
  private String work(Brief.Point point) {
    List<SessionFact> facts =
        Patiently.get(blobs.checkOut(point.session().tenant(), commons.journals().about(point)));
    if (facts.isEmpty() || !(facts.getFirst() instanceof SessionFact.MessageReceived received)) {
      return "";
    }
    Exchange theirs = new Exchange(received.spelt(), 0, facts);
    return handedBy(theirs).map(this::work).orElse("")
        + "%s was asked: %s %s\n%s\n"
            .formatted(
                point.session().agent(),
                theirs.received().message(),
                received.data().isEmpty() ? "" : received.data(),
                Words.cut(theirs.findings(), IN_FULL / 2));
  }

  /** Applies the agent's input guardrails to the context, because it is input like the message. */
  Overheard guarded(Exchange exchange, Overheard heard) {
    Optional<Guards> guards = exchange.received().guards().filter(it -> it.watch(Stage.INPUT));
    if (guards.isEmpty()) {
      return heard;
    }
    ObjectNode content = Json.object().put("handed", heard.handed());
    heard.remarks().forEach(it -> content.withArrayProperty("conversation").add(it.text()));
    // An approval of the message does not cover this context.
    var seen =
        watch.look(
            exchange.received().run(),
            Stage.INPUT,
            new Guards(guards.get().where(), guards.get().rules(), false),
            content);
    if (!seen.passed()) {
      throw new Refusing(new Refusal.NotAllowed(seen.why(), "guardrail"));
    }
    return new Overheard(
        IntStream.range(0, heard.remarks().size())
            .mapToObj(
                i ->
                    new Overheard.Line(
                        heard.remarks().get(i).remark(),
                        seen.content().path("conversation").path(i).asText()))
            .toList(),
        heard.leftOut(),
        seen.content().path("handed").asText(),
        heard.sensitive());
  }
}
