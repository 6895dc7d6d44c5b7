package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.guardrail.DetectorCatalog;
import io.signalbox.protocol.guardrail.DetectorSpec;
import io.signalbox.protocol.guardrail.GuardrailAction;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.text.pii.DetectorMatch;
import io.signalbox.text.pii.JsonTextExtractor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The guardrail detectors that a check can name. Instances are immutable. */
public final class DetectorRegistry implements DetectorCatalog {
  /** The rule of the finding that reports a detector which this node does not have. */
  static final String UNKNOWN = "unknown-detector";

  private final Map<String, DetectorDescriptor> descriptors;

  private DetectorRegistry(Map<String, DetectorDescriptor> descriptors) {
    this.descriptors = Map.copyOf(descriptors);
  }

  /** Returns a registry with the given detectors and {@code loop}, which the runtime evaluates. */
  public static DetectorRegistry of(List<DetectorDescriptor> detectors) {
    DetectorRegistry registry = new DetectorRegistry(Map.of()).with(new LoopDescriptor());
    for (DetectorDescriptor it : detectors) {
      registry = registry.with(it);
    }
    return registry;
  }

  /** Returns a registry that also contains the given detector, whose name must be new. */
  public DetectorRegistry with(DetectorDescriptor descriptor) {
    Map<String, DetectorDescriptor> extended = new TreeMap<>(descriptors);
    if (extended.put(descriptor.name(), descriptor) != null) {
      throw new IllegalArgumentException(
          "The detector \"" + descriptor.name() + "\" is already registered.");
    }
    return new DetectorRegistry(extended);
  }

  @Override
  public Map<String, DetectorSpec> specs() {
    return Map.copyOf(descriptors);
  }

  /** Returns whether the check also applies to system and assistant messages. Unknown ones do. */
  public boolean inspectsOwnMessages(GuardrailCheck check) {
    return find(check).map(DetectorDescriptor::inspectsOwnMessages).orElse(true);
  }

  /** Returns whether the check also applies to tool definitions and schemas. Unknown ones do. */
  public boolean inspectsDefinitions(GuardrailCheck check) {
    return find(check).map(DetectorDescriptor::inspectsDefinitions).orElse(true);
  }

  /** Returns the check's detector if it is an external service, which takes texts in batches. */
  Optional<DetectorDescriptor.Batched> findService(GuardrailCheck check) {
    return find(check)
        .filter(DetectorDescriptor.Batched.class::isInstance)
        .map(DetectorDescriptor.Batched.class::cast);
  }

  /** Returns whether the check reads content. Unknown ones do, so that they fail visibly. */
  boolean inspectsContent(GuardrailCheck check) {
    return find(check).map(DetectorDescriptor::inspectsContent).orElse(true);
  }

  List<DetectorMatch> detect(
      GuardrailCheck check,
      GuardrailStage stage,
      JsonTextExtractor.Text text,
      InspectionScope scope,
      DetectorDescriptor.Source source)
      throws DetectorUnavailableException {
    return find(check)
        .orElseThrow(
            () ->
                new DetectorUnavailableException(
                    UNKNOWN, "The detector \"" + check.detector() + "\" is not registered."))
        .detect(
            new DetectorDescriptor.Input(
                text.text(), text.key(), check.options(), stage, scope, source));
  }

  private Optional<DetectorDescriptor> find(GuardrailCheck check) {
    return Optional.ofNullable(descriptors.get(check.detector()));
  }

  /**
   * Declares the check for repeated tool calls. The workflow runtime evaluates it, because it
   * depends on the run's history and not on a text.
   */
  private record LoopDescriptor() implements DetectorDescriptor {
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
    public List<DetectorMatch> detect(Input input) {
      return List.of();
    }

    @Override
    public boolean inspectsContent() {
      return false;
    }

    @Override
    public List<GuardrailStage> defaultStages() {
      return List.of(GuardrailStage.ARGUMENTS);
    }

    @Override
    public Optional<GuardrailAction> defaultAction() {
      return Optional.of(GuardrailAction.BLOCK);
    }
  }
}
