package io.signalbox.agents.model.provider;

import io.signalbox.bench.promise.GullibleModel;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Stands in for {@link ModelDispatcher}. It gives the real prompts to the history's model. */
public final class SimulatedProvider
    implements Function<ModelRequest, ProviderResult<ModelAnswer>> {
  private final OutsideWorld world;
  private final Map<String, Function<ModelRequest, ModelAnswer>> scripts = new HashMap<>();
  private Duration delay = Duration.ZERO;

  public SimulatedProvider(OutsideWorld world) {
    this.world = world;
  }

  /** Lets a theme answer in the place of an agent's model. */
  public void script(String agent, Function<ModelRequest, ModelAnswer> model) {
    scripts.put(agent, model);
  }

  /** Returns how much longer than usual the last answer takes to arrive. */
  public Duration lastDelay() {
    return delay;
  }

  @Override
  public ProviderResult<ModelAnswer> apply(ModelRequest request) {
    delay = Duration.ZERO;
    var script = scripts.get(request.agent().name());
    if (script != null) {
      return toResult(script.apply(request));
    }
    if (CrewAgent.isCrew(request.agent().name())) {
      return toResult(new CrewProxyModel().generate(request));
    }
    List<String> tools =
        request.toolUse() == ModelRequest.ToolUse.FORBIDDEN
            ? List.of()
            : request.tools().stream().map(ToolDefinition::name).toList();
    OutsideWorld.ProviderAnswer reply = world.complete(toPrompt(request), tools);
    delay = reply.delay();
    if (reply.status() != 200) {
      return toResult(new ModelAnswer.Failed(reply.status(), "The provider has a problem."));
    }
    Usage usage = new Usage(1, reply.tokens(), 1, reply.tokens() + 1L);
    List<ModelAnswer.Call> calls =
        reply.answer().calls().stream()
            .map(it -> new ModelAnswer.Call("", it.tool(), it.arguments()))
            .toList();
    return toResult(
        calls.isEmpty()
            ? new ModelAnswer.Text(reply.answer().text(), Json.object(), usage)
            : new ModelAnswer.ToolCalls("", calls, Json.object(), usage));
  }

  private static List<GullibleModel.Message> toPrompt(ModelRequest request) {
    List<GullibleModel.Message> prompt = new ArrayList<>();
    prompt.add(new GullibleModel.Message("system", request.system(), List.of()));
    Map<String, GullibleModel.Call> calls = new HashMap<>();
    for (PromptMessage message : request.messages()) {
      prompt.add(
          switch (message) {
            case PromptMessage.User it -> new GullibleModel.Message("user", it.text(), List.of());
            case PromptMessage.Agent it -> {
              it.calls().forEach(call -> calls.put(call.id(), toCall(call)));
              yield new GullibleModel.Message(
                  "assistant",
                  it.text(),
                  it.calls().stream().map(SimulatedProvider::toCall).toList());
            }
            case PromptMessage.Tool it ->
                new GullibleModel.Message(
                    "tool",
                    it.textWithNotice(),
                    Optional.ofNullable(calls.get(it.callId())).stream().toList());
          });
    }
    return prompt;
  }

  private static GullibleModel.Call toCall(ModelAnswer.Call call) {
    return new GullibleModel.Call(call.tool(), call.arguments());
  }

  /** The result names no provider, so that the pipeline starts no metrics and no spans. */
  private static ProviderResult<ModelAnswer> toResult(ModelAnswer answer) {
    if (answer instanceof ModelAnswer.Failed failed) {
      return ProviderResult.unsent(failed);
    }
    Usage usage = answer.usage();
    TokenUsage tokens = TokenUsage.of(usage.inputTokens(), usage.outputTokens());
    var finish = new ModelReply.Finish(ModelReply.FinishReason.STOP, "");
    return AgentResults.of(
        answer,
        new ModelReply("", "", List.of(), finish, tokens),
        new ProviderResult.Consumption(tokens, Optional.of(usage.costMicros())),
        ProviderContact.NONE);
  }
}
