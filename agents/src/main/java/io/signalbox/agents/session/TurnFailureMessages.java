package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.support.schema.SchemaLinter;
import java.util.Optional;

/** Explains why a turn has failed, with the agent's name and a remedy. All methods are pure. */
final class TurnFailureMessages {
  private TurnFailureMessages() {}

  /** Explains an invalid reply whose repair the named limit prevents. */
  static String invalidReply(AgentExchange exchange, String reason, String limit) {
    AgentDefinition agent = exchange.received().agent();
    JsonNode schema = agent.outputSchema().orElseThrow();
    Optional<String> schemaError = SchemaLinter.findError(schema);
    if (schemaError.isPresent()) {
      return "The output schema of the agent \"%s\" is not a valid JSON Schema: %s. Correct the schema. The reply did not pass it: %s."
          .formatted(agent.name(), schemaError.get(), reason);
    }
    String problem =
        ChoiceReplyReader.isChoice(schema)
            ? "is not a choice that the crew can follow"
            : exchange.messageContext().conversationAccess().isPresent()
                ? "does not satisfy the output schema of its turn"
                : "does not satisfy its output schema";
    return "The reply of the agent \"%s\" %s: %s. Make the agent's instructions clearer, raise its %s, or give it another model."
        .formatted(agent.name(), problem, reason, limit);
  }

  /** Explains a model call that has failed for good. A crew's error must name the member. */
  static String modelFailure(AgentExchange exchange, ModelAnswer.Failed failure) {
    String agent = exchange.received().agent().name();
    if (failure.overflowed()) {
      return "The prompt of the agent \"%s\" does not fit its model's context. Send a shorter message, give the agent fewer tools, or use a model with a larger context. Cause: %s"
          .formatted(agent, failure.detail());
    }
    return exchange.inConversation()
        ? "The agent \"%s\" has failed: %s".formatted(agent, failure.detail())
        : failure.detail();
  }
}
