package io.signalbox.protocol.guard;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/**
 * One detector of a guardrail, with its configuration.
 *
 * @param detector the detector's name, such as {@code injection}, {@code secret}, {@code card} or
 *     {@code email}
 * @param on the stages that it inspects
 * @param options detector-specific options, such as a threshold, a word list or a URL
 */
public record Check(String detector, List<Stage> on, Action action, JsonNode options) {
  public Check {
    on = List.copyOf(on);
  }
}
