package io.signalbox.http.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.testing.TestTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.http.javadsl.model.ws.TextMessage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ConnectorFrameBufferTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final int CAPACITY = 300_000;

  private final AtomicLong available = new AtomicLong(CAPACITY);
  private final ConnectorFrameBuffer one = mail();
  private final ConnectorFrameBuffer other = mail();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private ConnectorFrameBuffer mail() {
    return new ConnectorFrameBuffer(KIT.system(), 4, 1_000_000, available);
  }

  /** A call with so much to say, some of it beyond the plane that one char reaches. */
  private static ConnectorFrame call(int length) {
    return new ConnectorFrame.Carry(
        "c",
        new Perform(
            new RunId("default", "r"),
            "r-1",
            1,
            Perform.Mode.SEND,
            CallKind.HTTP,
            Json.object().put("text", "😀".repeat(length / 2)),
            Optional.empty(),
            Instant.EPOCH));
  }

  private static TextMessage answer(int length) throws Exception {
    Outcome outcome = new Outcome.Unknown("x".repeat(length));
    return TextMessage.create(
        Json.MAPPER.writeValueAsString(new ConnectorFrame.Settled("c", outcome)));
  }

  private static List<ConnectorFrame> hear(ConnectorFrameBuffer mail, TextMessage message)
      throws Exception {
    var heard = new ConcurrentLinkedQueue<ConnectorFrame>();
    Source.single((org.apache.pekko.http.javadsl.model.ws.Message) message)
        .runWith(
            mail.inbound(
                frame -> {
                  heard.add(frame);
                  return CompletableFuture.completedFuture(Done.getInstance());
                }),
            KIT.system())
        .toCompletableFuture()
        .get(TestTime.scale(10), TimeUnit.SECONDS);
    return List.copyOf(heard);
  }

  @Test
  void queuedFramesUseSharedMemoryUntilTheirConnectionEnds() {
    assertThat(one.send(call(200_000))).isTrue();
    assertThat(other.send(call(200_000))).isFalse();
    assertThat(other.send(new ConnectorFrame.Echo(Instant.EPOCH))).isTrue();
    one.releaseAll();
    assertThat(other.send(call(200_000))).isTrue();
    other.releaseAll();
    assertThat(available).hasValue(CAPACITY);
  }

  @Test
  void aLongCallIsSentCompletelyAndReleasesItsMemory() throws Exception {
    assertThat(one.send(call(200_000))).isTrue();
    one.close();
    String sent =
        one.outbound()
            .flatMapConcat(it -> it.asTextMessage().getStreamedText())
            .runWith(Sink.fold("", String::concat), KIT.system())
            .toCompletableFuture()
            .get(TestTime.scale(10), TimeUnit.SECONDS);
    assertThat(Json.MAPPER.readValue(sent, ConnectorFrame.class)).isEqualTo(call(200_000));
    assertThat(available).hasValue(CAPACITY);
  }

  @Test
  void aResponseOverTheMemoryLimitEndsItsConnectionAndShortOnesPass() throws Exception {
    assertThat(hear(other, answer(200_000))).hasSize(1);
    assertThat(available).hasValue(CAPACITY);
    assertThat(one.send(call(200_000))).isTrue();
    assertThat(hear(other, answer(1_000))).hasSize(1);
    assertThatThrownBy(() -> hear(other, answer(200_000)))
        .hasMessageContaining("Connector messages have reached their memory limit");
  }
}
