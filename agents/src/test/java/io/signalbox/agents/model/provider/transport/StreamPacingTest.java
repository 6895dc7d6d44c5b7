package io.signalbox.agents.model.provider.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamPacingTest {
  private static final String HEADERS = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
  private static final String EVENT = "data: {\"text\":\"one token\"}\n\n";
  private static final String CHUNK = Integer.toHexString(EVENT.length()) + "\r\n" + EVENT + "\r\n";

  @Test
  void theDelayGrowsWithTheLoadUpToItsLimit() {
    StreamPacing pacing = new StreamPacing(Duration.ofMillis(100));
    assertThat(pacing.delay(99)).isZero();
    assertThat(pacing.delay(100)).hasMillis(20);
    assertThat(pacing.delay(4_000)).hasMillis(100);
    assertThat(new StreamPacing(Duration.ZERO).delay(4_000)).isZero();
  }

  @Test
  void chunksThatHaveArrivedAreReadTogetherWithoutWaitingForMore() throws Exception {
    receive(CHUNK.repeat(3), exchange -> assertThat(next(exchange)).isEqualTo(EVENT.repeat(3)));
  }

  @Test
  void theBytesBeforeABrokenChunkAreReturnedBeforeTheFailure() throws Exception {
    receive(
        CHUNK + "this is not the size of a chunk\r\n",
        exchange -> {
          assertThat(next(exchange)).isEqualTo(EVENT);
          assertThatThrownBy(() -> next(exchange)).isInstanceOf(IOException.class);
        });
  }

  @Test
  void everyStreamIsResumedAfterItsDelayAlsoWhenPacingHadStopped() throws Exception {
    StreamPacing pacing = new StreamPacing(Duration.ofMillis(100));
    Duration delay = Duration.ofMillis(10);
    Callable<Duration> stream =
        () -> {
          long start = System.nanoTime();
          pacing.pause(delay);
          return Duration.ofNanos(System.nanoTime() - start);
        };
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    for (int streams : List.of(1, 200, 1)) {
      for (Future<Duration> waited :
          threads.invokeAll(Collections.nCopies(streams, stream), 20, TimeUnit.SECONDS)) {
        assertThat(waited.get()).isGreaterThanOrEqualTo(delay);
      }
    }
  }

  private interface ExchangeCheck {
    void run(ProviderExchange exchange) throws IOException;
  }

  /** Sends the start of a response in one write, and keeps the connection open for the check. */
  private static void receive(String chunks, ExchangeCheck check) throws Exception {
    try (ServerSocket server =
        new ServerSocket(0, 1, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}))) {
      FutureTask<Socket> provider =
          new FutureTask<>(
              () -> {
                Socket socket = server.accept();
                socket.getOutputStream().write((HEADERS + chunks).getBytes(StandardCharsets.UTF_8));
                return socket;
              });
      Thread.startVirtualThread(provider);
      ProviderHttpClient client =
          new ProviderHttpClient(
              new EgressGuard(new EgressSettings(List.of("*"), List.of(), true, Set.of())));
      URI target = URI.create("http://127.0.0.1:" + server.getLocalPort());
      try (ProviderExchange exchange = client.open(target, Map.of(), new byte[0], deadline());
          Socket _ = provider.get()) {
        check.run(exchange);
      }
    }
  }

  private static String next(ProviderExchange exchange) throws IOException {
    byte[] buffer = new byte[1_000];
    int count = exchange.readArrived(buffer, 0, buffer.length, deadline());
    assertThat(exchange.isAborted()).isFalse();
    return new String(buffer, 0, count, StandardCharsets.UTF_8);
  }

  private static long deadline() {
    return System.nanoTime() + TestTime.scale(Duration.ofSeconds(20)).toNanos();
  }
}
