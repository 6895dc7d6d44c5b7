package io.signalbox.agents.guard;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.guard.injection.DetectorDown;
import io.signalbox.agents.guard.injection.Scope;
import io.signalbox.agents.guard.sensitive.Hit;
import io.signalbox.protocol.guard.DetectorSpec;
import io.signalbox.protocol.guard.Stage;
import java.util.List;

/**
 * A guardrail detector together with the rules for its options. To add a detector, implement this
 * interface and list the class in {@link DetectorRegistry}. Implementations must be thread-safe and
 * may block.
 */
public interface DetectorDescriptor extends DetectorSpec {
  /**
   * One text to inspect.
   *
   * @param fieldName the JSON field that holds the text, or the nearest one above it
   * @param options the check's options, which the API has validated
   * @param scope the size of the whole content and the deadline for inspecting it
   */
  record Input(String text, String fieldName, JsonNode options, Stage stage, Scope scope) {}

  /**
   * Returns the matches in the text.
   *
   * @throws DetectorDown if the detector cannot decide; the guardrail's {@code onError} then
   *     applies
   */
  List<Hit> detect(Input input) throws DetectorDown;

  /** Returns false for a detector that the workflow runtime evaluates without reading content. */
  default boolean inspectsContent() {
    return true;
  }

  /** Returns whether the system and assistant messages of a chat request are inspected too. */
  default boolean inspectsOwnMessages() {
    return true;
  }
}
