package io.signalbox.protocol.memory;

import java.util.List;

/** An embedding model. Asking it waits, and may throw {@link Refusing}. */
public interface Meaning {
  /** Vectors of models of other names cannot be compared with this one's. */
  String model();

  /** One vector for each text. */
  List<float[]> of(List<String> texts);
}
