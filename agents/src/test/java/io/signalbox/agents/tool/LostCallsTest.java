package io.signalbox.agents.tool;

import static io.signalbox.agents.tool.PlainHttpTest.get;
import static io.signalbox.agents.tool.PlainHttpTest.post;
import static io.signalbox.agents.tool.ToolExecutionHarness.failure;
import static io.signalbox.agents.tool.ToolExecutionHarness.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.MisbehavingServer.Manner;
import io.signalbox.agents.tool.StubHttpService.Reply;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the outcome of a call when the service is unreachable, disconnects or never responds. */
class LostCallsTest {
  private final ToolExecutionHarness bench = ToolExecutionHarness.with("");
  private final ToolExecutionHarness hurried = ToolExecutionHarness.with("http.timeout = 700ms");

  @AfterEach
  void close() {
    bench.close();
    hurried.close();
  }

  @Test
  void aRefusedConnectionIsACertainFailureForReadsAndWrites() {
    var gone = StubHttpService.of(_ -> Reply.json(200, "{}"));
    gone.close();
    for (var arguments : new String[] {get(gone.url()), post(gone.url())}) {
      var failed = failure(bench.http(arguments));
      assertThat(failed.kind()).isEqualTo("communication");
      assertThat(failed.status()).isEqualTo(503);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Manner.class,
      names = {"HANG", "RESET", "BABBLE", "BREAK_OFF"})
  void aWriteThatWasSentAndNotAnsweredIsUnknown(Manner manner) {
    ToolExecutionHarness waiting = manner == Manner.HANG ? hurried : bench;
    try (var server = MisbehavingServer.that(manner)) {
      assertThat(waiting.http(post(server.url()))).isInstanceOf(Outcome.Unknown.class);
      assertThat(server.received()).hasSize(1);
    }
  }

  @Test
  void aReadThatIsNotAnsweredTimesOut() {
    try (var server = MisbehavingServer.that(Manner.HANG)) {
      var failed = failure(hurried.http(get(server.url())));
      assertThat(failed.kind()).isEqualTo("timeout");
      assertThat(failed.status()).isEqualTo(408);
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Manner.class,
      names = {"RESET", "BABBLE", "BREAK_OFF"})
  void aReadWhoseConnectionBreaksIsAPlainFailure(Manner manner) {
    try (var server = MisbehavingServer.that(manner)) {
      var failed = failure(bench.http(get(server.url())));
      assertThat(failed.kind()).isEqualTo("communication");
      assertThat(failed.status()).isEqualTo(502);
    }
  }

  @Test
  void aServerWithoutTlsCausesACommunicationFailure() {
    try (var server = MisbehavingServer.that(Manner.GREET)) {
      var given = get(server.url().replace("http:", "https:"));
      // the JDK's client now and then tells a failed handshake only as a lost connection
      assertThat(failure(bench.http(given)).status()).isIn(502, 503);
    }
  }

  @Test
  void nothingIsSentOnceTheLeaseIsOver() {
    try (var server = StubHttpService.of(_ -> Reply.json(200, "{}"))) {
      var late =
          new Perform(
              ToolExecutionHarness.RUN,
              ToolExecutionHarness.KEY,
              1,
              Perform.Mode.SEND,
              CallKind.HTTP,
              json(post(server.url())),
              Optional.empty(),
              Instant.now().minusSeconds(1));
      assertThat(bench.toolbox().execute(late)).isEqualTo(new Outcome.Absent());
      assertThat(server.received()).isEmpty();
    }
  }
}
