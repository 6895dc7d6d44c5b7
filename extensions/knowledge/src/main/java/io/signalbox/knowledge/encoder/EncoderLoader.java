package io.signalbox.knowledge.encoder;

import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.knowledge.memory.TextReranker;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the models that the operator chose, when a node starts. Without such a choice it reads and
 * downloads nothing. Methods block, and throw {@link IllegalStateException} if a model cannot be
 * loaded, so that a node never searches with other models than the configured ones.
 */
public record EncoderLoader(
    EncoderSettings settings, EgressSettings egress, Installation installation) {
  private static final Logger LOG = LoggerFactory.getLogger(EncoderLoader.class);

  private interface Constructor<T> {
    T create(ModelFolder folder) throws IOException;
  }

  public Optional<TextEmbeddingModel> embedder() {
    return settings
        .embedder()
        .map(it -> load(it, folder -> new BertEmbedder(folder, it.quantize())));
  }

  public Optional<TextReranker> reranker() {
    return settings
        .reranker()
        .map(
            it ->
                load(it, folder -> new BertReranker(folder, it.quantize(), settings.reranking())));
  }

  private <T> T load(EncoderSettings.Choice choice, Constructor<T> constructor) {
    String failure = "The model in " + choice.section() + " cannot be loaded. ";
    Optional<String> missing = installation.whyUnavailable(OptionalPart.EMBEDDINGS);
    if (missing.isPresent()) {
      throw new IllegalStateException(failure + missing.get());
    }
    try {
      ModelFolder folder =
          new ModelFolder(
              switch (choice.source()) {
                case EncoderSettings.InFolder it -> it.path();
                case EncoderSettings.OnHub it -> ModelHubClient.fetch(settings.hub(), it, egress);
              });
      T model = constructor.create(folder);
      LOG.info("Loaded the model of {} from {}.", choice.section(), folder.path());
      return model;
    } catch (IOException | RuntimeException | LinkageError e) {
      throw new IllegalStateException(failure + e.getMessage(), e);
    }
  }
}
