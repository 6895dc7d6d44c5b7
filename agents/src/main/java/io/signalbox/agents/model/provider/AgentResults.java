package io.signalbox.agents.model.provider;

import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;

/** Converts between the answers that sessions journal and the results of attempts. */
public final class AgentResults {
  private AgentResults() {}

  /** Returns the result of a model of this kind that runs inside the gateway. */
  public static ProviderResult<ModelAnswer> ofBuiltIn(String kind, ModelAnswer answer) {
    ProviderContact contact = ProviderContact.of(kind, Optional.empty());
    if (answer instanceof ModelAnswer.Failed it && it.drew().isEmpty()) {
      return new ProviderResult.Failed<>(it, contact);
    }
    Usage usage = answer.usage();
    TokenUsage tokens = TokenUsage.of(usage.inputTokens(), usage.outputTokens());
    boolean callsTools = answer instanceof ModelAnswer.ToolCalls;
    ModelReply.FinishReason reason =
        callsTools ? ModelReply.FinishReason.TOOL_CALLS : ModelReply.FinishReason.STOP;
    var reply = new ModelReply("", "", List.of(), new ModelReply.Finish(reason, ""), tokens);
    var consumed = new ProviderResult.Consumption(tokens, Optional.of(usage.costMicros()));
    return of(answer, reply, consumed, contact);
  }

  static ProviderResult<ModelAnswer> of(
      ModelAnswer answer,
      ModelReply reply,
      ProviderResult.Consumption consumed,
      ProviderContact contact) {
    return answer instanceof ModelAnswer.Failed it
        ? new ProviderResult.Failed<>(it, Optional.empty(), Optional.of(consumed), contact)
        : new ProviderResult.Answered<>(answer, reply, consumed, contact);
  }

  /** Returns the model's answer or the failure. */
  public static ModelAnswer toAnswer(ProviderResult<ModelAnswer> result) {
    return switch (result) {
      case ProviderResult.Answered<ModelAnswer> it -> it.body();
      case ProviderResult.Failed<ModelAnswer> it -> it.failure();
    };
  }
}
