package io.signalbox.agents.guard;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guard.sensitive.Hit;
import io.signalbox.protocol.guard.Action;
import io.signalbox.protocol.guard.Stage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Declares the check for repeated tool calls. The workflow runtime evaluates it, because it depends
 * on the run's history and not on a text.
 */
record LoopDescriptor() implements DetectorDescriptor {
  @Override
  public String name() {
    return "loop";
  }

  @Override
  public Set<String> optionNames() {
    return Set.of("max");
  }

  @Override
  public void validate(JsonNode options, BiConsumer<String, String> errors) {
    DetectorOptionRules.checkMax(options, errors);
  }

  @Override
  public List<Hit> detect(Input input) {
    return List.of();
  }

  @Override
  public boolean inspectsContent() {
    return false;
  }

  @Override
  public List<Stage> defaultStages() {
    return List.of(Stage.ARGUMENTS);
  }

  @Override
  public Optional<Action> defaultAction() {
    return Optional.of(Action.BLOCK);
  }
}
