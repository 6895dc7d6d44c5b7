package io.signalbox.agents.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Sample values for the session tests. */
final class SessionFixtures {
  static ModelRequest prompt(
      SessionState state,
      AgentExchange exchange,
      ConversationContext context,
      Optional<StreamedOutput> live) {
    return new PromptBuilder(state, exchange, context, RemoteReplyFinder.lastIn(state))
        .request(live);
  }

  static final SessionId SESSION = new SessionId("default", "reviewer", "s1");
  static final RunId RUN = new RunId("default", "r1");
  static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  static final ToolDefinition DIFF =
      new ToolDefinition(
          "github.get-diff",
          "builtin",
          "The diff of a pull request",
          json("{'type':'object','properties':{'number':{'type':'integer'}}}"),
          Optional.empty(),
          ToolRisk.READ,
          OnUnknownOutcome.IDEMPOTENT,
          Duration.ofSeconds(10),
          List.of(),
          Json.object());

  static final Outcome WITHDRAWN =
      SessionStepPlanner.failed("runtime", 409, "It was withdrawn.")
          .withCode(ErrorCode.CALL_WITHDRAWN);

  private SessionFixtures() {}

  static SessionWait approval(String key, String callId) {
    return new SessionWait(
        key,
        callId,
        "w" + Sha256.hexOfLines(key, callId).substring(0, 24),
        "refund",
        SessionWait.Kind.APPROVAL,
        Optional.of("r1-7"),
        RUN.id(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  /** Returns a direct caller's message with {@code whenBusy: interrupt}. */
  static SessionCommand.Converse interrupting(String key) {
    ObjectNode message = (ObjectNode) Json.tree(converse(key, "signalbox"));
    message.set("brief", json("{'whenBusy':'interrupt'}"));
    return Json.fromTree(message, SessionCommand.Converse.class);
  }

  static JsonNode json(String text) {
    try {
      return Json.MAPPER.readTree(text.replace('\'', '"'));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException(e);
    }
  }

  static AgentDefinition agent(
      int modelCalls, Optional<JsonNode> schema, Optional<JsonNode> script) {
    return new AgentDefinition(
        "reviewer",
        "a careful reviewer",
        "find what is risky",
        "Be brief.",
        "scripted/review",
        List.of("github.get-diff"),
        schema,
        new AgentDefinition.Limits(modelCalls, 1000),
        script,
        Optional.empty(),
        AgentCapabilities.NONE);
  }

  static AgentDefinition agent() {
    return agent(5, Optional.empty(), Optional.empty());
  }

  static AgentDefinition scripted(String script) {
    return agent(5, Optional.empty(), Optional.of(json(script)));
  }

  static SessionCommand.Converse converse(String key, AgentDefinition agent) {
    return new SessionCommand.Converse(
        RUN,
        key,
        1,
        agent,
        List.of(DIFF),
        "Review this",
        json("{'number':7}"),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  /** The same sent by a run of this namespace, which one of that other one started. */
  static SessionCommand.Converse converse(String key, String... namespaces) {
    return new SessionCommand.Converse(
        RUN,
        key,
        1,
        agent(),
        List.of(DIFF),
        "Review this",
        json("{'number':7}"),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(
            new MessageOrigin(
                List.of(namespaces),
                "user:alice",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty())),
        Optional.empty());
  }

  static ModelAnswer.Text text(String content) {
    return new ModelAnswer.Text(
        content, json("{'provider':'scripted','scripted':true}"), new Usage(1, 10, 2, 0));
  }

  static ModelAnswer.ToolCalls wants(ModelAnswer.Call... calls) {
    return new ModelAnswer.ToolCalls(
        "", Arrays.asList(calls), json("{'provider':'scripted'}"), new Usage(1, 10, 2, 0));
  }

  static ModelAnswer.Call call(String tool, String arguments) {
    return new ModelAnswer.Call("given-by-model", tool, json(arguments));
  }

  static Outcome done(String result) {
    return new Outcome.Succeeded(json(result), Usage.NONE);
  }
}
