package io.signalbox.protocol.memory;

import io.signalbox.protocol.RefusalException;
import java.util.List;

/** An embedding model. Calls block and may throw {@link RefusalException}. */
public interface TextEmbeddingModel {
  /** Returns the model's name. Vectors from models with different names are not comparable. */
  String model();

  /** Returns one vector for each text. */
  List<float[]> of(List<String> texts);
}
