package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.Optional;

/**
 * Loads everything that one attempt of a model call needs, and prepares its answer for the journal.
 * It blocks, so call it on a virtual thread.
 */
final class PromptLoader {
  private final SessionDependencies dependencies;
  private final SessionState state;
  private final AgentExchange exchange;
  private final Optional<StreamedOutput> live;

  PromptLoader(
      SessionDependencies dependencies,
      SessionState state,
      AgentExchange exchange,
      Optional<StreamedOutput> live) {
    this.dependencies = dependencies;
    this.state = state;
    this.exchange = exchange;
    this.live = live;
  }

  ModelRequest load() {
    String tenant = state.id().tenant();
    BlobStore blobs = dependencies.blobs();
    AgentExchange loaded = Blocking.await(blobs.resolve(tenant, exchange)).withResolvedMessage();
    boolean summarises =
        exchange.purpose(exchange.asked()).equals(Optional.of(SessionStepPlanner.SUMMARY));
    ConversationContext context =
        summarises
            ? ConversationContext.EMPTY
            : new ContextInspector(dependencies.guardrails(), exchange.received())
                .inspect(
                    dependencies
                        .contextLoader()
                        .load(exchange, ContextWindow.contextTokens(state, exchange)));
    SessionHistory stored = Blocking.await(blobs.resolve(tenant, state.shownHistory()));
    var history =
        new SessionHistory(
            dependencies.deletedMemories().apply(exchange, stored.turns()), stored.earlier());
    Optional<JsonNode> remoteReply = exchange.isRemote() ? findRemoteReply() : Optional.empty();
    return new PromptBuilder(state.withHistory(history), loaded, context, remoteReply)
        .request(live);
  }

  /** A trial's first message follows the reply that the recorded session had got before it. */
  private Optional<JsonNode> findRemoteReply() {
    var received = exchange.received();
    return dependencies
        .remoteReplies()
        .find(state, exchange)
        .or(
            () ->
                PortableCheckpoints.findReplay(state.id(), received.brief(), received.origin())
                    .flatMap(it -> PortableCheckpoints.findHistory(dependencies, it))
                    .flatMap(RecordedHistory::remoteReply));
  }

  /**
   * Stores the files of the model and for a remote agent as blobs, and adds the prompt's size to an
   * overflow.
   */
  ModelAnswer complete(ModelRequest request, ModelAnswer answer) {
    if (answer instanceof ModelAnswer.Text it && it.attachments().isPresent()) {
      return it.withAttachments(
          Blocking.await(dependencies.blobs().externalize(request.tenant(), it.attachments())));
    }
    if (answer instanceof ModelAnswer.ToolCalls it && exchange.isRemote()) {
      return Blocking.await(dependencies.blobs().externalize(request.tenant(), it));
    }
    return answer instanceof ModelAnswer.Failed it && it.overflowed()
        ? it.withPromptTokens(PromptTokens.of(request))
        : answer;
  }
}
