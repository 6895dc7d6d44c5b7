package io.signalbox.protocol.llm.exchange;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.exchange.ExchangeRelayCommand.Step;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

final class ExchangeRelayTest {
  private final List<String> received = new ArrayList<>();
  private final ExchangeRelay relay = new ExchangeRelay(new RecordingExchangeChannel());

  private final class RecordingExchangeChannel implements ExchangeChannel {
    @Override
    public Optional<ClientRequest> attach() {
      return Optional.of(
          new ClientRequest(ModelApi.CHAT, "m", true, RawJson.of(Json.object()), Map.of()));
    }

    @Override
    public void send(Map<String, String> headers, byte[] events) {
      received.add(new String(events, UTF_8));
    }

    @Override
    public void finish(ExchangeResult result) {
      received.add(result.remainder().utf8String());
    }

    @Override
    public CompletionStage<Done> cancelled() {
      return new CompletableFuture<>();
    }
  }

  private void remote(int attempt, Step step, String data) {
    var _ = relay.handle(attempt, step, new ExchangeRelayCommand.Piece(data.getBytes(UTF_8)));
  }

  private static ExchangeResult result(String remainder) {
    return new ExchangeResult(
        "response", Map.of(), ByteString.fromString(remainder), Optional.empty());
  }

  @Test
  void aRepeatedAttemptCannotWriteIntoTheStreamOfTheFirst() {
    remote(1, new Step.Read(0), "");
    ExchangeChannel second = relay.channel(2);

    remote(1, new Step.Send(Map.of()), "first");
    second.send(Map.of(), "other".getBytes(UTF_8));
    remote(1, new Step.Finish("response", Map.of(), Optional.empty()), "last");
    second.finish(result("other end"));

    assertThat(received).containsExactly("first", "last");
  }

  @Test
  void theFirstAttemptCannotWriteIntoTheStreamOfARepeatedOne() {
    remote(1, new Step.Read(0), "");
    remote(2, new Step.Read(0), "");

    remote(2, new Step.Send(Map.of()), "first");
    remote(1, new Step.Collect(), "other");
    remote(2, new Step.Send(Map.of()), "second");

    assertThat(received).containsExactly("first", "second");
  }

  @Test
  void anAttemptThatSentNothingDoesNotExcludeTheNext() {
    relay.channel(1).finish(result("failure"));
    relay.channel(2).send(Map.of(), "first".getBytes(UTF_8));

    assertThat(received).containsExactly("failure", "first");
  }
}
