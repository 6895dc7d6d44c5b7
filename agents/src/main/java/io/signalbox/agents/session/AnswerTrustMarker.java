package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.analysis.taint.ContentTrust;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.ModelAnswer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks a model's answer if the model had read nothing untrusted. The mark is journalled with the
 * answer, so it outlasts the content that it is about. It blocks, so call it on a virtual thread.
 */
record AnswerTrustMarker(
    SessionDependencies dependencies, SessionState state, AgentExchange exchange) {
  private static final Logger LOG = LoggerFactory.getLogger(AnswerTrustMarker.class);

  ModelAnswer mark(ModelAnswer answer) {
    return switch (answer) {
      case ModelAnswer.Text it ->
          new ModelAnswer.Text(
              it.content(), marked(it.metadata()), it.usage(), it.attached(), it.attachments());
      case ModelAnswer.ToolCalls it ->
          new ModelAnswer.ToolCalls(
              it.content(), it.calls(), marked(it.metadata()), it.usage(), it.attached());
      case ModelAnswer.Failed it -> it;
    };
  }

  private JsonNode marked(JsonNode given) {
    ObjectNode metadata = given instanceof ObjectNode it ? it.deepCopy() : Json.object();
    // A recorded answer has the mark of another session.
    metadata.remove(TurnTrust.MARK);
    try {
      return hasReadOnlyTrustedContent() ? metadata.put(TurnTrust.MARK, true) : metadata;
    } catch (RuntimeException e) {
      // The answer is paid for, so it is kept.
      LOG.warn(
          "The sources of an answer to {} could not be loaded, so it is untrusted.",
          exchange.key(),
          e);
      return metadata;
    }
  }

  private boolean hasReadOnlyTrustedContent() {
    if (!state.history().showsOnlyTrusted() || new TurnTrust(exchange).hasUntrustedAnswer()) {
      return false;
    }
    var turn = new TurnTrust(dependencies.resolve(state, exchange).withResolvedMessage());
    return (turn.hasAnswer() || isInputTrusted(turn))
        && turn.unreadResults().allMatch(it -> turn.isTrustedResult(it) || isOfTrustedCrew(it))
        && dependencies.contextLoader().isTrusted(exchange);
  }

  private boolean isInputTrusted(TurnTrust turn) {
    var cache = AnalysisCache.scopedTo(state.id().tenant(), state.id().agent());
    return turn.hasTrustedExtras(dependencies.contextLoader().hasStartersData(exchange))
        && ContentTrust.areDescriptionsTrusted(turn.exchange().received().tools(), cache)
        && exchange
            .messageContext()
            .hop()
            .map(it -> dependencies.contextLoader().handoffs().isTrusted(it))
            .orElseGet(
                () ->
                    turn.isMessageTrusted()
                        || (turn.isMessageTrusted(true) && hasOwnLists())
                        || dependencies.contextLoader().isAssignedTask(turn.exchange()));
  }

  private boolean hasOwnLists() {
    var rules = dependencies.modelCalls().pipeline().rules(state.id().tenant());
    return rules.hasOwnLists().test(state.id().agent());
  }

  private boolean isOfTrustedCrew(AgentExchange.Settled call) {
    return CrewAgent.isCrew(state.id().agent())
        && call.result()
            .filter(it -> it.has(CrewAgent.RUN))
            .map(it -> new RunId(state.id().tenant(), it.get(CrewAgent.RUN).asText()))
            .anyMatch(dependencies.contextLoader()::isCrewTrusted);
  }
}
