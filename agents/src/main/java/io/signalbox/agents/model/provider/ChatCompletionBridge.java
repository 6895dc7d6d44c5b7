package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.transport.SseFrameReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.llm.wire.ResponseIdentity;
import io.signalbox.protocol.model.ChatFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Answers a request in OpenAI's format as a {@link ModelAnswer} with the response attached. */
final class ChatCompletionBridge {
  private ChatCompletionBridge() {}

  static ModelAnswer complete(
      ModelDispatcher models,
      String tenant,
      String name,
      ObjectNode request,
      Optional<StreamedOutput> live,
      ModelTimeouts timeouts) {
    boolean isEmbeddings = ChatFormat.isEmbeddingRequest(request);
    boolean streams = live.isPresent() && !isEmbeddings;
    if (!isEmbeddings) {
      request.put("stream", streams);
    }
    ProviderResult result =
        models.forward(
            new ProviderCall(
                tenant,
                name,
                new ClientRequest(
                    isEmbeddings ? ModelApi.EMBEDDINGS : ModelApi.CHAT,
                    name,
                    streams,
                    RawJson.of(request),
                    Map.of()),
                new ResponseIdentity(
                    UUID.randomUUID().toString(),
                    name.substring(name.indexOf('/') + 1),
                    Instant.now()),
                timeouts,
                live.map(TextReceiver::new)));
    return switch (result) {
      case ProviderResult.Failed it -> it.failure();
      case ProviderResult.Answered it ->
          new ModelAnswer.Text(
              it.reply().text(),
              Json.object(),
              it.consumed().toUsage(),
              Optional.of(
                  isEmbeddings ? RawJson.scan(it.remainder().orElseThrow()).tree() : it.body()));
    };
  }

  private record TextReceiver(StreamedOutput output) implements ProviderCall.LiveReceiver {
    @Override
    public void open(Map<String, String> headers) {}

    @Override
    public void send(byte[] events) {
      try {
        new SseFrameReader()
            .read(
                events,
                0,
                events.length,
                true,
                it -> output.add(ChatFormat.text(it.data().at("/choices/0/delta/content")), ""));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
