package io.signalbox.agents.guardrail.injection;

/** Converts texts to unit vectors that are close together when the texts have similar meanings. */
@FunctionalInterface
public interface DetectorEmbedder {
  float[] embed(String text) throws DetectorUnavailableException;
}
