package io.signalbox.http.rest.agent;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.chat.FeedEventJson;
import io.signalbox.http.chat.HeldReplyFilter;
import io.signalbox.http.chat.SessionFeed;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The routes for following, exporting, forking and rewinding an agent session, and for managing its
 * mailbox.
 */
public record AgentSessionRoutes(
    ModuleClients modules,
    AgentSessionClient sessions,
    SessionJournalReader journals,
    FeedFollower follower) {
  private static final String SESSION_PATH = "/v1/agents/{name}/sessions/{session}";
  private static final String MESSAGE_PERMISSION = "agent:{name}:message";
  private static final List<String> MAILBOX_ACTIONS =
      Stream.of(Mailbox.Act.values()).map(it -> it.name().toLowerCase(Locale.ROOT)).toList();

  /**
   * The maximum length of an edited message, in characters. It is limited because the message is
   * sent between nodes.
   */
  private static final int MAX_EDIT_LENGTH = 30_000;

  public List<HttpEndpoint> endpoints() {
    var events = HttpEndpoint.get(SESSION_PATH + "/events", this::follow);
    List<HttpEndpoint> feeds =
        ChatTarget.forAgentsAndCrews(
            List.of(events.ownOr("agent:read", OwnerRule.HANDLER).inAnyNamespace().forBrowsers()));
    return Stream.concat(feeds.stream(), agentEndpoints().stream()).toList();
  }

  private List<HttpEndpoint> agentEndpoints() {
    return List.of(
        HttpEndpoint.get(SESSION_PATH + "/export", this::export)
            .requires("agent:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post(
                SESSION_PATH + "/fork", Urgency.ORDINARY, call -> forkOrRewind(call, true))
            .requires(MESSAGE_PERMISSION, OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post(
                SESSION_PATH + "/rewind", Urgency.ORDINARY, call -> forkOrRewind(call, false))
            .requires(MESSAGE_PERMISSION, OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get(
                SESSION_PATH + "/mailbox",
                call -> Blocking.await(mailbox(sessionId(call, AccessLevel.READ))))
            .requires("agent:read", OwnerRule.HANDLER),
        HttpEndpoint.post(SESSION_PATH + "/mailbox", Urgency.URGENT, this::steer)
            .requires("admin:agent:{name}:steer", OwnerRule.HANDLER),
        HttpEndpoint.get("/v1/mailboxes", this::listHalted)
            .requires("agent:read", OwnerRule.HANDLER));
  }

  private SessionId sessionId(ApiCall call, AccessLevel needed) {
    String agent = ChatTarget.of(call).agent();
    String session = ResourceNames.validOrNotFound("session", call.path("session"));
    return new SessionLocator(journals).require(call, agent, session, needed);
  }

  /** Only the agent must exist: a session can be followed and paused before its first message. */
  private void requireTarget(ApiCall call) {
    ChatTarget target = ChatTarget.of(call);
    if (call.isLimitedToOwn() && !target.mayMessage(call.caller().rights())) {
      throw ProblemException.notPermitted(call.permission());
    }
    join(target.require(modules, call));
  }

  private ApiResponse follow(ApiCall call) {
    boolean isChat =
        QueryParameters.choice(call, "view", List.of("all", "chat")).equals(Optional.of("chat"));
    var sources = new SessionFeed.Sources(modules, sessions, journals);
    requireTarget(call);
    var feed = new SessionFeed(sources, call, () -> sessionId(call, AccessLevel.READ), isChat);
    return join(follower.live().respond(call, cursor -> FeedEventJson.of(feed.follow(cursor))));
  }

  private List<SessionEventBatch> read(SessionId id, long afterRows) {
    HeldReplyFilter filter = HeldReplyFilter.of(modules, id.tenant());
    return journals.readAfter(id, afterRows).stream().map(filter::apply).toList();
  }

  private ApiResponse export(ApiCall call) {
    long after = QueryParameters.number(call, "cursor", 0, 0, Integer.MAX_VALUE);
    List<SessionEventBatch> turns = read(sessionId(call, AccessLevel.READ), after);
    if (turns.isEmpty() && after == 0) {
      throw SessionLocator.missing();
    }
    Function<SessionEventBatch, Stream<? extends ObjectNode>> exportTurn =
        turn -> turn.facts().stream().map(it -> toExportJson(it).put("at", turn.at().toString()));
    return QueryParameters.pageResponse(
        turns.stream().flatMap(exportTurn).toList(),
        turns.isEmpty() ? Optional.empty() : Optional.of(Long.toString(after + turns.size())));
  }

  /** Omits tool connection details and guardrail rules, which require their own permissions. */
  private static ObjectNode toExportJson(SessionEvent event) {
    ObjectNode it = (ObjectNode) Json.tree(event);
    if (event instanceof SessionEvent.MessageReceived message) {
      it.set("tools", Json.tree(message.tools().stream().map(ToolDefinition::name).toList()));
    }
    return it.remove(List.of("guards", "origin"));
  }

  private ApiResponse forkOrRewind(ApiCall call, boolean fork) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String name = fork ? fields.requiredText("session") : call.path("session");
    String through = fork ? fields.text("through").orElse("") : fields.requiredText("through");
    fields.validate();
    ResourceNames.requireValid("session", name);
    var from = new MessageContext.MessageRef(sessionId(call, AccessLevel.FULL), through);
    // The fork of an end user's session is that end user's too.
    SessionId to =
        fork
            ? new SessionLocator(journals).findOwn(call, from.session().agent(), name)
            : from.session();
    if (fork && to.equals(from.session())) {
      throw ProblemException.conflict("A fork must have a different name from its source session.");
    }
    Blocking.await(
        sessions.command(
            to, replyTo -> new SessionCommand.Continue(from, call.caller().id(), replyTo)));
    return ApiResponse.ok(Map.of("session", name));
  }

  private ApiResponse listHalted(ApiCall call) {
    var halted = journals.findHalted(call.tenant(), call.visibility());
    return QueryParameters.pageOf(halted, Optional.empty());
  }

  private CompletionStage<ApiResponse> mailbox(SessionId id) {
    return sessions.ask(id, SessionCommand.GetMailbox::new).thenApply(ApiResponse::ok);
  }

  private ApiResponse steer(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    var action =
        Mailbox.Act.valueOf(
            fields.requiredChoice("action", MAILBOX_ACTIONS).toUpperCase(Locale.ROOT));
    boolean needsKey = action != Mailbox.Act.PAUSE && action != Mailbox.Act.RESUME;
    String key = needsKey ? fields.requiredText("key") : "";
    Optional<String> message =
        action == Mailbox.Act.EDIT ? Optional.of(fields.requiredText("message")) : Optional.empty();
    var steered = new SessionEvent.Steered(key, action, call.caller().id(), message);
    if (steered.message().orElse("").length() > MAX_EDIT_LENGTH) {
      fields.addError("message", "must have at most " + MAX_EDIT_LENGTH + " characters");
    }
    fields.validate();
    requireTarget(call);
    SessionId id =
        sessionId(call, action == Mailbox.Act.EDIT ? AccessLevel.FULL : AccessLevel.CONTROL);
    join(sessions.command(id, to -> new SessionCommand.Steer(steered, to)));
    return join(mailbox(id));
  }
}
