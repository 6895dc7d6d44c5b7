package io.signalbox.protocol.memory;

import io.signalbox.protocol.RefusalException;
import java.util.List;

/** An embedding model. Calls block and may throw {@link RefusalException}. */
public interface TextEmbeddingModel {
  /** Returns the model's name. Vectors from models with different names are not comparable. */
  String model();

  /** Returns one vector for each text. */
  List<float[]> of(List<String> texts);

  /** Embeds texts that belong to a scope, so that the rules of its tenant can apply. */
  default List<float[]> of(MemoryScope scope, List<String> texts) {
    return of(texts);
  }

  /** Returns the model as a replay uses it, whose spending sends no budget warning. */
  default TextEmbeddingModel forReplay() {
    return this;
  }
}
