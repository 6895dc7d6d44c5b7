package io.signalbox.agents.session;

import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Chooses among an agent's model and its fallbacks. This class is pure. */
final class ModelFallbacks {
  /** How many malformed tool calls of a turn are asked for again before one counts as a failure. */
  private static final int MALFORMED_CALL_RETRIES = 2;

  private ModelFallbacks() {}

  /** Returns the first model that has not failed with one of these answers. */
  static Optional<String> after(AgentDefinition agent, List<ModelAnswer> answers) {
    long failures = answers.stream().filter(ModelAnswer.Failed.class::isInstance).count();
    long malformed = answers.stream().filter(ModelFallbacks::isMalformedCall).count();
    return Stream.concat(Stream.of(agent.model()), agent.abilities().fallbacks().stream())
        .skip(failures - Math.min(malformed, MALFORMED_CALL_RETRIES))
        .findFirst();
  }

  static boolean isMalformedCall(ModelAnswer answer) {
    return answer instanceof ModelAnswer.Failed it && it.wroteMalformedCall();
  }
}
