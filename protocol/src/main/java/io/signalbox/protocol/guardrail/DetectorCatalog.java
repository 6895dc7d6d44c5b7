package io.signalbox.protocol.guardrail;

import java.util.Map;

/** Gives the HTTP API access to the registered detectors without a dependency on their module. */
@FunctionalInterface
public interface DetectorCatalog {
  /** Returns every registered detector by name. */
  Map<String, DetectorSpec> specs();
}
