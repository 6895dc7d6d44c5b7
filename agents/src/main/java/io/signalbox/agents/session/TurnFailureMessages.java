package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.support.schema.SchemaLinter;
import java.util.Optional;

/** Explains why a turn has failed, with the agent's name and a remedy. All methods are pure. */
final class TurnFailureMessages {
  private TurnFailureMessages() {}

  /** Explains a reply that is still invalid after its repairs. */
  static String invalidReply(AgentExchange exchange, String reason) {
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
    return "The reply of the agent \"%s\" %s: %s. Make the agent's instructions clearer, raise its limits.repairs, or give it another model."
        .formatted(agent.name(), problem, reason);
  }

  /** Explains a model call that has failed for good. */
  static String modelFailure(AgentDefinition agent, ModelAnswer.Failed failure) {
    return failure.overflowed()
        ? "The prompt of the agent \"%s\" does not fit its model's context. Send a shorter message, give the agent fewer tools, or use a model with a larger context. Cause: %s"
            .formatted(agent.name(), failure.detail())
        : failure.detail();
  }
}
