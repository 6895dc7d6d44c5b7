package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Sessions;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionJournals;
import io.signalbox.protocol.agent.SessionTurn;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The routes for following, exporting, forking and rewinding an agent session, and for managing its
 * mailbox.
 */
record AgentSessionRoutes(
    Named agents, Sessions sessions, SessionJournals journals, Following following) {
  private static final String AT = "/v1/agents/{name}/sessions/{session}";
  private static final String SPEAK = "agent:{name}:message";
  private static final List<String> ACTS =
      Stream.of(Mailbox.Act.values()).map(it -> it.name().toLowerCase(Locale.ROOT)).toList();

  /**
   * The maximum length of an edited message, in characters. It is limited because the message is
   * sent between nodes.
   */
  private static final int LONGEST = 30_000;

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
            AT + "/events",
            call ->
                known(call).thenCompose(id -> following.answer(call, place -> events(id, place)))),
        Endpoint.get(AT + "/export", Endpoint.waiting(this::export)),
        Endpoint.post(AT + "/fork", call -> goOn(call, true)).needs(SPEAK),
        Endpoint.post(AT + "/rewind", call -> goOn(call, false)).needs(SPEAK),
        Endpoint.get(AT + "/mailbox", call -> mailbox(id(call))),
        Endpoint.post(AT + "/mailbox", this::steer).needs("agent:{name}:steer").admin().urgent(),
        Endpoint.get(
                "/v1/mailboxes",
                Endpoint.waiting(
                    call ->
                        Pages.page(
                            journals.halted(call.tenant()).stream()
                                .filter(it -> !it.session().contains("~"))
                                .map(Json::tree)
                                .toList(),
                            Optional.empty())))
            .needs("agent:read"));
  }

  private static SessionId id(Call call) {
    return id(call, Names.seek("session", call.path("session")));
  }

  private static SessionId id(Call call, String session) {
    String agent = Names.seek("agent", call.path("name"));
    return new SessionId(call.tenant(), agent, Reach.session(call, agent, session));
  }

  /**
   * Requires only the agent to exist, because a session can be followed and paused before its first
   * message.
   */
  private CompletionStage<SessionId> known(Call call) {
    SessionId id = id(call);
    return agents.find(call, id.agent()).thenApply(_ -> id);
  }

  private Following.Look events(SessionId id, String place) {
    SessionEvents events = new SessionEvents(place);
    SessionCommand.Live live = Patiently.get(sessions.ask(id, SessionCommand.Listen::new));
    if (events.rows() < live.rows()) {
      journals.after(id, events.rows()).forEach(events::take);
    }
    if (events.rows() == live.rows()) {
      events.hear(live.thoughts(), live.words());
    }
    return events.look();
  }

  private Answer export(Call call) {
    long after = Pages.number(call, "cursor", 0, 0, Integer.MAX_VALUE);
    List<SessionTurn> turns = journals.after(id(call), after);
    if (turns.isEmpty() && after == 0) {
      throw Problem.notFound("This session has no messages.").withCode(ErrorCode.SESSION_NOT_FOUND);
    }
    return Pages.page(
        turns.stream()
            .flatMap(
                turn ->
                    turn.facts().stream().map(it -> exported(it).put("at", turn.at().toString())))
            .toList(),
        turns.isEmpty() ? Optional.empty() : Optional.of(Long.toString(after + turns.size())));
  }

  /** Omits tool connection details and guardrail rules, which require their own permissions. */
  private static ObjectNode exported(SessionFact fact) {
    ObjectNode it = (ObjectNode) Json.tree(fact);
    if (fact instanceof SessionFact.MessageReceived message) {
      it.set("tools", Json.tree(message.tools().stream().map(ToolDefinition::name).toList()));
    }
    return it.remove(List.of("guards", "origin"));
  }

  private CompletionStage<Answer> goOn(Call call, boolean fork) {
    Fields fields = Fields.of(call.json());
    String name = fork ? fields.need("session") : call.path("session");
    String through = fork ? fields.text("through").orElse("") : fields.need("through");
    fields.check();
    SessionId to = id(call, Names.take("session", name));
    Brief.Point from = new Brief.Point(id(call), through);
    if (fork && to.equals(from.session())) {
      throw Problem.conflict("A fork must have a different name from its source session.");
    }
    return heeded(to, replyTo -> new SessionCommand.Continue(from, call.by().id(), replyTo))
        .thenApply(_ -> Answer.ok(Map.of("session", name)));
  }

  private CompletionStage<Answer> mailbox(SessionId id) {
    return sessions.ask(id, SessionCommand.GetMailbox::new).thenApply(Answer::ok);
  }

  private CompletionStage<Answer> steer(Call call) {
    Fields fields = Fields.of(call.json());
    fields.need("action");
    var act = Mailbox.Act.valueOf(fields.choice("action", ACTS).toUpperCase(Locale.ROOT));
    var steered =
        new SessionFact.Steered(
            act == Mailbox.Act.PAUSE || act == Mailbox.Act.RESUME ? "" : fields.need("key"),
            act,
            call.by().id(),
            act == Mailbox.Act.EDIT ? Optional.of(fields.need("message")) : Optional.empty());
    steered
        .message()
        .filter(it -> it.length() > LONGEST)
        .ifPresent(_ -> fields.fault("message", "must have at most " + LONGEST + " characters"));
    fields.check();
    // An operator addresses the session with exactly this name, never their own private session.
    return known(call)
        .thenApply(it -> new SessionId(it.tenant(), it.agent(), call.path("session")))
        .thenCompose(
            id ->
                heeded(id, to -> new SessionCommand.Steer(steered, to))
                    .thenCompose(_ -> mailbox(id)));
  }

  private CompletionStage<Void> heeded(
      SessionId id, Function<ActorRef<SessionCommand.Heeded>, SessionCommand> order) {
    return sessions
        .ask(id, order)
        .thenAccept(
            it ->
                it.refused()
                    .ifPresent(
                        no -> {
                          throw Problems.of(no);
                        }));
  }
}
