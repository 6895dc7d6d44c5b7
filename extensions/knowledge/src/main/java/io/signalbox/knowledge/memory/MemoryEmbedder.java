package io.signalbox.knowledge.memory;

import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import java.util.List;
import java.util.stream.Stream;

/** Turns texts into quantized vectors. It blocks. */
record MemoryEmbedder(TextEmbeddingModel model) {
  /** The number of leading characters of a text that are embedded. */
  private static final int MAX_CHARACTERS = 2_000;

  List<byte[]> embed(MemoryScope scope, Stream<String> texts) {
    List<String> beginnings =
        texts.map(it -> it.substring(0, Math.min(it.length(), MAX_CHARACTERS))).toList();
    return model.of(scope, beginnings).stream().map(QuantizedVectors::quantize).toList();
  }

  byte[] embedQuery(MemoryScope scope, MemoryService.Query query) {
    MemoryEmbedder embedder = query.replay() ? new MemoryEmbedder(model.forReplay()) : this;
    return embedder.embed(scope, Stream.of(query.text())).getFirst();
  }
}
