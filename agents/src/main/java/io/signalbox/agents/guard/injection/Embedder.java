package io.signalbox.agents.guard.injection;

/** Converts texts to unit vectors that are close together when the texts have similar meanings. */
@FunctionalInterface
public interface Embedder {
  float[] of(String text) throws DetectorDown;
}
