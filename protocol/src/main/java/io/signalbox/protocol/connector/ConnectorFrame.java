package io.signalbox.protocol.connector;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** The messages between a connector and the gateway. Each is one WebSocket text message in JSON. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "frame")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "hello", value = ConnectorFrame.Hello.class),
  @JsonSubTypes.Type(name = "welcome", value = ConnectorFrame.Welcome.class),
  @JsonSubTypes.Type(name = "carry", value = ConnectorFrame.Carry.class),
  @JsonSubTypes.Type(name = "abandon", value = ConnectorFrame.Abandon.class),
  @JsonSubTypes.Type(name = "settled", value = ConnectorFrame.Settled.class),
  @JsonSubTypes.Type(name = "beat", value = ConnectorFrame.Beat.class),
  @JsonSubTypes.Type(name = "echo", value = ConnectorFrame.Echo.class),
  @JsonSubTypes.Type(name = "leaving", value = ConnectorFrame.Leaving.class),
})
public sealed interface ConnectorFrame {
  /** The WebSocket subprotocol, which also identifies the protocol version. */
  String PROTOCOL = "signalbox.connector.v1";

  /** The path of the WebSocket endpoint. */
  String PATH = "/v1/connector";

  /**
   * A side that receives nothing for this long considers the connection lost. The connector then
   * abandons its calls, and the gateway waits as long again before it reports their outcome as
   * unknown.
   */
  Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The connector's first message. Its size is limited because it appears in every list of
   * connectors.
   */
  record Hello(String version, List<String> tools, int places) implements ConnectorFrame {
    private static final int MAX_CHARACTERS = 50_000;

    public Hello {
      tools = List.copyOf(tools);
      if (version.length() + tools.stream().mapToInt(String::length).sum() > MAX_CHARACTERS) {
        throw new IllegalArgumentException(
            "The version and tool names have more than " + MAX_CHARACTERS + " characters.");
      }
    }
  }

  /**
   * The gateway's first message.
   *
   * @param time the gateway's time, against which leases are measured
   * @param limit the maximum frame length in characters
   */
  record Welcome(ConnectorId id, Instant time, long limit) implements ConnectorFrame {}

  /** Tells the connector to execute or probe a call. */
  record Carry(String call, Perform order) implements ConnectorFrame {}

  /**
   * Tells the connector that the call's result is no longer needed. A call that has not been sent
   * must not be sent.
   */
  record Abandon(String call) implements ConnectorFrame {}

  /** Reports the outcome of a call to the gateway. */
  record Settled(String call, Outcome outcome) implements ConnectorFrame {
    public Settled {
      Objects.requireNonNull(call, "call");
      Objects.requireNonNull(outcome, "outcome");
    }
  }

  /** The heartbeat that the connector sends every few seconds. */
  record Beat() implements ConnectorFrame {}

  /** The reply to a heartbeat. */
  record Echo(Instant time) implements ConnectorFrame {}

  /**
   * Announces, from either side, that the connection accepts no new calls and closes when the
   * current ones end.
   */
  record Leaving(String why) implements ConnectorFrame {}
}
