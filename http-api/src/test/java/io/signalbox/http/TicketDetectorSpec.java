package io.signalbox.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.guardrail.DetectorSpec;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailStage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/** A detector that exists only in tests and reaches the API through the detector catalog. */
record TicketDetectorSpec() implements DetectorSpec {
  @Override
  public String name() {
    return "ticket";
  }

  @Override
  public Set<String> optionNames() {
    return Set.of("prefix");
  }

  @Override
  public void validate(JsonNode options, BiConsumer<String, String> errors) {
    if (!options.path("prefix").asText().matches("[A-Z]+")) {
      errors.accept("prefix", "must consist of capital letters");
    }
  }

  @Override
  public List<GuardrailStage> defaultStages() {
    return List.of(GuardrailStage.OUTPUT);
  }

  @Override
  public Optional<GuardrailAction> defaultAction() {
    return Optional.of(GuardrailAction.FLAG);
  }
}
