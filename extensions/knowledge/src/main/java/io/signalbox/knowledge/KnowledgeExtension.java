package io.signalbox.knowledge;

import com.typesafe.config.Config;
import io.signalbox.agents.model.call.MemoryCallGuard;
import io.signalbox.agents.model.provider.RemoteEmbedder;
import io.signalbox.agents.model.provider.descriptor.ProviderSettings;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.RouteContext;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.apply.KindDescription;
import io.signalbox.http.rest.apply.KindDescription.Management;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.knowledge.document.KnowledgeRepository;
import io.signalbox.knowledge.document.KnowledgeSynchronizer;
import io.signalbox.knowledge.encoder.EncoderLoader;
import io.signalbox.knowledge.encoder.EncoderSettings;
import io.signalbox.knowledge.encoder.LocalEmbedder;
import io.signalbox.knowledge.http.KnowledgeRoutes;
import io.signalbox.knowledge.http.MemoryRoutes;
import io.signalbox.knowledge.memory.MemorySettings;
import io.signalbox.knowledge.memory.PostgresMemoryStore;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.memory.MemoryServices;
import io.signalbox.protocol.memory.TextEmbeddingModel;
import io.signalbox.protocol.support.platform.Installation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Provides the store of memories and knowledge bases, and their routes. */
public record KnowledgeExtension() implements Extension {
  private static final String EMBEDDINGS = "signalbox.agents.embeddings";

  @Override
  public String name() {
    return MemoryServices.EXTENSION;
  }

  @Override
  public void validate(Config config) {
    var _ = memorySettings(config);
    var _ = encoderSettings(config);
    if (usesRemoteModel(config)) {
      var _ = ProviderSettings.from(config.getConfig(EMBEDDINGS), "OPENAI_API_KEY");
    }
  }

  @Override
  public Optional<MemoryServices> memory(ExtensionContext node) {
    PostgresMemoryStore memories = openStore(node);
    KnowledgeRepository knowledge =
        new KnowledgeRepository(node.database(), memories, memorySettings(node.config()));
    node.schedule("memories", memories::runMaintenance);
    String nextExpiry = "select min(expires) from memory where expires <= now()";
    node.scheduleWhenDue("expired memories", memories::deleteExpired, nextExpiry);
    if (node.hasRuntimeRole()) {
      var synchronizer =
          new KnowledgeSynchronizer(
              node.database(), knowledge, node.tools(), node.guard(), node::isFrozen);
      String nextDue = "select min(due) from library where due <= now()";
      node.scheduleWhenDue("knowledge", synchronizer::synchronize, nextDue);
    }
    return Optional.of(new MemoryServices(memories, knowledge));
  }

  @Override
  public List<KindDescription> kindsWithOwnRoutes() {
    String note = "Uploaded documents are data, so only the sources are exported.";
    return List.of(
        new KindDescription(
            "knowledge", "/v1/knowledge", Management.PROTECTED, Optional.of(note), "/sources"));
  }

  @Override
  public List<HttpEndpoint> routes(ExtensionContext node, RouteContext api) {
    SharedAgentServices services = api.services();
    // A node has only one provider of memory, so this is the repository from above.
    KnowledgeRepository knowledge = (KnowledgeRepository) services.knowledge();
    return Stream.of(
            new MemoryRoutes(api.modules(), services.memories(), services.journals(), api.clock())
                .endpoints(),
            new KnowledgeRoutes(knowledge, new DefinitionGuard(api.modules())).endpoints())
        .flatMap(List::stream)
        .toList();
  }

  private static PostgresMemoryStore openStore(ExtensionContext node) {
    Config config = node.config();
    EgressSettings egress = node.tools().egress();
    var encoders = new EncoderLoader(encoderSettings(config), egress, Installation.current());
    TextEmbeddingModel model =
        usesRemoteModel(config)
            ? new RemoteEmbedder(config.getConfig(EMBEDDINGS), egress)
            : encoders.embedder().orElseGet(() -> new LocalEmbedder(Installation.current()));
    TextEmbeddingModel guarded = MemoryCallGuard.guarding(model, node.guard());
    return new PostgresMemoryStore(
        node.database(), node.keys(), guarded, encoders.reranker(), memorySettings(config));
  }

  private static boolean usesRemoteModel(Config config) {
    return !config.getString(EMBEDDINGS + ".model").isEmpty();
  }

  private static MemorySettings memorySettings(Config config) {
    return MemorySettings.from(config.getConfig("signalbox.runtime.memories"));
  }

  private static EncoderSettings encoderSettings(Config config) {
    return EncoderSettings.from(config.getConfig("signalbox.agents"));
  }
}
