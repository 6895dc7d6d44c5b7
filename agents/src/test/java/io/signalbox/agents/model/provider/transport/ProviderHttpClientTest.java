package io.signalbox.agents.model.provider.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.tool.egress.EgressGuard;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.protocol.support.net.RequestNotSentException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class ProviderHttpClientTest {
  private final ProviderHttpClient client =
      new ProviderHttpClient(
          new EgressGuard(new EgressSettings(List.of("*"), List.of(), true, Set.of())));

  @Test
  void aWrittenRequestStaysSentIfItsSecondAttemptCannotConnect() throws Exception {
    var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
    URI target = URI.create("http://127.0.0.1:" + server.getLocalPort());
    Callable<Integer> post =
        () -> client.send("POST", target, Map.of(), "prompt", Duration.ofSeconds(30)).status();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var provider = threads.submit(() -> answerOnceThenReadAndStop(server));
      assertThat(post.call()).isEqualTo(204);
      assertThatThrownBy(post::call)
          .isInstanceOf(IOException.class)
          .isNotInstanceOf(RequestNotSentException.class);
      assertThat(provider.get()).isEqualTo("prompt");
      assertThatThrownBy(post::call).isInstanceOf(RequestNotSentException.class);
    }
  }

  private static String answerOnceThenReadAndStop(ServerSocket server) throws IOException {
    server.setSoTimeout(30_000);
    try (Socket socket = server.accept();
        var requests = new Scanner(socket.getInputStream(), UTF_8);
        server) {
      socket.setSoTimeout(30_000);
      requests.findWithinHorizon("prompt", 0);
      socket.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(UTF_8));
      return requests.findWithinHorizon("prompt", 0);
    }
  }
}
