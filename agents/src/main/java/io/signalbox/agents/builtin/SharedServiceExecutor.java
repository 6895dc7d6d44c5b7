package io.signalbox.agents.builtin;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.memory.MemoryNote;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Executes the conversation, memory and withdrawal tools. Each call takes effect once per
 * idempotency key. The run has already added scopes and trust to the arguments.
 */
public record SharedServiceExecutor(SharedAgentServices services, ClusterSharding sharding)
    implements ToolExecutor {
  @Override
  public Outcome send(Perform call) throws CallException {
    try {
      return new Outcome.Succeeded(invoke(call, call.arguments()), Usage.NONE);
    } catch (RefusalException e) {
      throw e.refusal() instanceof Refusal.TooBusy
          ? CallException.unknown(e.refusal().detail())
          : CallException.invalid(e.refusal().detail());
    }
  }

  private JsonNode invoke(Perform call, JsonNode arguments) {
    var id = new ConversationId(call.run(), arguments.path("conversation").asText());
    var conversation = new ConversationTools(services.conversations(), id);
    JsonNode names = arguments.path("scopes");
    List<MemoryScope> scopes =
        names.valueStream().map(it -> new MemoryScope(call.run().tenant(), it.asText())).toList();
    return switch (call.tool().orElseThrow().name()) {
      case InternalTools.SAY -> conversation.say(call.key(), arguments);
      case InternalTools.READ -> conversation.read(arguments);
      case InternalTools.SEARCH -> {
        var query =
            new MemoryService.Query(
                arguments.path("query").asText(),
                arguments.path("limit").asInt(5),
                arguments.path("recency").asDouble(),
                arguments.path(InternalTools.IN_REPLAY).asBoolean(),
                arguments.path(InternalTools.ANSWERS_FIRST).asBoolean());
        yield Json.object().set("items", Json.tree(services.memories().search(scopes, query)));
      }
      case InternalTools.WITHDRAW -> new WithdrawalTool(sharding).withdraw(arguments);
      case InternalTools.ADD -> addMemory(scopes.getFirst(), call, arguments);
      default ->
          throw RefusalException.invalid(
              "This tool is for agents alone. A workflow or job cannot call it.");
    };
  }

  private JsonNode addMemory(MemoryScope scope, Perform call, JsonNode arguments) {
    MemoryNote note =
        new MemoryNote(
            arguments.path("text").asText(),
            arguments.path("by").asText(),
            arguments.path("trust").asText(),
            NodeClock.now(),
            Optional.empty(),
            optionalText(arguments, "about"),
            arguments.path("importance").asDouble(MemoryNote.DEFAULT_IMPORTANCE),
            MemoryNote.sourceOf(call.run(), call.key()));
    var supersedes = Optional.ofNullable(arguments.get("supersedes")).map(JsonNode::asLong);
    var lifetime =
        Optional.ofNullable(arguments.get("keepDays")).map(it -> Duration.ofDays(it.asLong()));
    var addition = new MemoryService.NewMemory(call.key(), note, supersedes, lifetime);
    long id = services.memories().add(scope, List.of(addition)).getFirst();
    return Json.object().put("scope", scope.name()).put("id", id).put("trust", note.trust());
  }

  private static Optional<String> optionalText(JsonNode arguments, String name) {
    return Optional.ofNullable(arguments.path(name).textValue());
  }

  /**
   * Executes {@code turn.withdraw} for a member of a crew, whose chat session has the wait. The run
   * has added that session to the arguments. The method blocks.
   */
  private record WithdrawalTool(ClusterSharding sharding) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    JsonNode withdraw(JsonNode arguments) {
      String waitId = arguments.path("waitId").asText();
      String by = arguments.path("by").asText();
      Optional<Refusal> refusal =
          Blocking.await(
              sharding
                  .entityRefFor(SessionCommand.KEY, arguments.path("session").asText())
                  .<SessionCommand.Heeded>ask(
                      to -> new SessionCommand.Withdraw(waitId, by, to), TIMEOUT)
                  .thenApply(SessionCommand.Heeded::refused)
                  .exceptionally(
                      _ -> Optional.of(new Refusal.TooBusy("The chat did not answer.", TIMEOUT))));
      if (refusal.isPresent()) {
        throw new RefusalException(refusal.get());
      }
      return Json.object().put("withdrawn", true);
    }
  }
}
