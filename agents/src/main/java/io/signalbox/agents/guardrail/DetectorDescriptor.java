package io.signalbox.agents.guardrail;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.pipeline.ModelPipeline;
import io.signalbox.agents.tool.auth.UpstreamAuthorizer;
import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guardrail.DetectorSpec;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.text.pii.DetectorMatch;
import java.util.List;

/**
 * A guardrail detector together with the rules for its options. An extension provides it.
 * Implementations must be thread-safe and may block.
 */
public interface DetectorDescriptor extends DetectorSpec {
  /**
   * What a detector needs to call a service.
   *
   * @param pipeline counts a request in the tenant's budgets and adds it to the call log
   */
  record Context(
      EgressGuard egress,
      SecretStore secrets,
      ModelPipeline pipeline,
      UpstreamAuthorizer upstreams) {}

  /**
   * The run that the content belongs to, and the place at which the guardrails apply. The id is
   * empty for content outside a run.
   */
  record Source(RunId run, Guardrail.Location where) {}

  /**
   * One text to inspect.
   *
   * @param fieldName the JSON field that holds the text, or the nearest one above it
   * @param options the check's options, which the API has validated
   * @param scope the size of the whole content and the deadline for inspecting it
   */
  record Input(
      String text,
      String fieldName,
      JsonNode options,
      GuardrailStage stage,
      InspectionScope scope,
      Source source) {}

  /**
   * Returns the matches in the text.
   *
   * @throws DetectorUnavailableException if the detector cannot decide; the guardrail's {@code
   *     onError} then applies
   */
  List<DetectorMatch> detect(Input input) throws DetectorUnavailableException;

  /** Returns false for a detector that the workflow runtime evaluates without reading content. */
  default boolean inspectsContent() {
    return true;
  }

  /**
   * Returns whether the instructions and the model's own messages in a request are inspected too.
   */
  default boolean inspectsOwnMessages() {
    return true;
  }

  /** Returns whether a request's tool definitions, schemas and options are inspected too. */
  default boolean inspectsDefinitions() {
    return inspectsOwnMessages();
  }

  /** A detector that takes many texts at once, such as an external service. */
  interface Batched extends DetectorDescriptor {
    /** What the texts of one batch have in common. */
    record Batch(
        JsonNode options,
        GuardrailStage stage,
        boolean fromTool,
        InspectionScope scope,
        Source source) {}

    /**
     * A text to inspect.
     *
     * @param message the number of the message or other content that the text belongs to
     * @param needsAllMatches false if one match decides about the whole message
     */
    record Text(String text, int message, boolean needsAllMatches) {}

    /** Returns the matches of each text. */
    List<List<DetectorMatch>> detectAll(Batch batch, List<Text> texts)
        throws DetectorUnavailableException;
  }
}
