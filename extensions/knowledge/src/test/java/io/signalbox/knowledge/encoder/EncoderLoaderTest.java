package io.signalbox.knowledge.encoder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.knowledge.memory.TextReranker;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.platform.Installation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Loads two tiny models with random weights: a BERT in 32-bit floats and an XLM-RoBERTa in 16-bit
 * floats. The expected numbers were computed from the same files by the Transformers library.
 */
class EncoderLoaderTest {
  private static final String QUERY = "Where is the cat?";
  private static final List<String> TEXTS =
      List.of("The cat sleeps in the garden.", "The dog runs.");

  @TempDir Path temporary;

  static byte[] modelFile(String model, String file) throws IOException {
    try (InputStream in = EncoderLoaderTest.class.getResourceAsStream(model + "/" + file)) {
      return in.readAllBytes();
    }
  }

  private Path copy(String model) throws IOException {
    Path folder = Files.createTempDirectory(temporary, model);
    for (String file : ModelFolder.REQUIRED) {
      Files.write(folder.resolve(file), modelFile(model, file));
    }
    return folder;
  }

  private static EncoderLoader loader(Map<String, Object> settings) {
    return new EncoderLoader(
        EncoderSettings.from(
            ConfigFactory.parseMap(settings)
                .withFallback(ConfigFactory.defaultReference().getConfig("signalbox.agents"))),
        new EgressSettings(List.of(), List.of(), false, Set.of()),
        Installation.current());
  }

  private static TextEmbeddingModel embedder(Path folder) {
    return loader(Map.of("embeddings.folder", folder.toString())).embedder().orElseThrow();
  }

  private static TextReranker reranker(Path folder, boolean quantize) {
    return loader(Map.of("reranker.folder", folder.toString(), "reranker.quantize", quantize))
        .reranker()
        .orElseThrow();
  }

  @Test
  void noModelIsLoadedByDefault() {
    assertThat(loader(Map.of()).embedder()).isEmpty();
    assertThat(loader(Map.of()).reranker()).isEmpty();
  }

  @Test
  void logitsEqualTheReference() throws IOException {
    assertThat(reranker(copy("bert"), false).score(QUERY, TEXTS).orElseThrow())
        .containsExactly(new float[] {0.03837f, 0.05062f}, within(1e-4f));
    assertThat(reranker(copy("roberta"), false).score(QUERY, TEXTS).orElseThrow())
        .containsExactly(new float[] {-1.60487f, -1.59710f}, within(1e-4f));
  }

  @Test
  void quantizedLogitsStayCloseToTheReference() throws IOException {
    assertThat(reranker(copy("roberta"), true).score(QUERY, TEXTS).orElseThrow())
        .containsExactly(new float[] {-1.60487f, -1.59710f}, within(0.05f));
  }

  @Test
  void embeddingsEqualTheReferenceForBothKindsOfPooling() throws IOException {
    Path folder = copy("bert");
    assertThat(embedder(folder).of(TEXTS).getFirst())
        .containsExactly(
            new float[] {
              -0.7827f, 0.0764f, -0.1185f, -1.2808f, -0.4347f, -1.1215f, 0.1115f, -0.3181f
            },
            within(2e-4f));
    Files.createDirectory(folder.resolve("1_Pooling"));
    Files.writeString(folder.resolve(ModelFolder.POOLING), "{\"pooling_mode_cls_token\": true}");
    assertThat(embedder(folder).of(TEXTS).getFirst())
        .containsExactly(
            new float[] {
              -1.1045f, -0.025f, -0.2139f, -1.3447f, -0.1011f, -1.0883f, 0.1516f, -0.3323f
            },
            within(2e-4f));
  }

  @Test
  void theNameOfAModelDependsOnItsFilesAndNotOnItsFolder() throws IOException {
    assertThat(embedder(copy("bert")).model())
        .isEqualTo(embedder(copy("bert")).model())
        .isNotEqualTo(embedder(copy("roberta")).model());
  }

  @Test
  void textsBeyondTheInputLengthAndMalformedTextsAreRead() throws IOException {
    String start = "the cat sleeps ".repeat(20);
    List<String> texts = List.of(start + "garden", start + "house", "", "cat \0 \ud800");
    List<float[]> vectors = embedder(copy("roberta")).of(texts);
    assertThat(vectors.get(0)).isNotEqualTo(vectors.get(1));
    assertThat(reranker(copy("roberta"), true).score(start, texts).orElseThrow()).hasSize(4);
  }

  @Test
  void aRerankerThatRunsOutOfTimeReturnsNoScores() throws IOException {
    TextReranker hurried =
        loader(Map.of("reranker.folder", copy("bert").toString(), "reranker.timeout", "1ns"))
            .reranker()
            .orElseThrow();
    assertThat(hurried.score(QUERY, Collections.nCopies(200, QUERY))).isEmpty();
  }

  @Test
  void aDamagedModelIsRefusedWithItsSetting() throws IOException {
    Path folder = copy("bert");
    byte[] weights = modelFile("bert", ModelFolder.WEIGHTS);
    for (int length : new int[] {0, 100, weights.length / 2}) {
      Files.write(folder.resolve(ModelFolder.WEIGHTS), Arrays.copyOf(weights, length));
      assertThatThrownBy(() -> reranker(folder, true))
          .hasMessageContaining("signalbox.agents.reranker cannot be loaded");
    }
    Files.delete(folder.resolve(ModelFolder.WEIGHTS));
    assertThatThrownBy(() -> embedder(folder))
        .hasMessageContaining("model.safetensors does not exist");
  }

  @Test
  void contradictoryOrMalformedSettingsAreRefused() {
    assertThatThrownBy(() -> loader(Map.of("reranker.folder", "a", "reranker.hub-model", "a/b")))
        .hasMessageContaining("both hub-model and folder");
    assertThatThrownBy(() -> loader(Map.of("embeddings.hub-model", "../b")))
        .hasMessageContaining("OWNER/NAME");
    assertThatThrownBy(() -> loader(Map.of("reranker.candidates", 1)))
        .hasMessageContaining("from 2 to 200");
  }
}
