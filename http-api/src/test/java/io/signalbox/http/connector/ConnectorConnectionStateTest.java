package io.signalbox.http.connector;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.connector.ConnectorConnectionState.Phase;
import org.junit.jupiter.api.Test;

class ConnectorConnectionStateTest {
  private static final ConnectorConnectionState<String> GREETING =
      ConnectorConnectionState.initial();
  private static final ConnectorConnectionState<String> CONNECTED = GREETING.connected(2);

  @Test
  void noCallIsAcceptedBeforeTheHandshake() {
    assertThat(GREETING.rejectionReason()).contains("it is connecting");
    assertThat(CONNECTED.rejectionReason()).isEmpty();
  }

  @Test
  void onlyTheFirstHandshakeCounts() {
    assertThat(CONNECTED.connected(500)).isEqualTo(CONNECTED);
    assertThat(CONNECTED.leaving().connected(500).phase()).isEqualTo(Phase.LEAVING);
  }

  @Test
  void callsAreLimitedToTheConnectorsCapacity() {
    var full = CONNECTED.withCall("a", "ada").withCall("b", "bob");
    assertThat(full.rejectionReason())
        .hasValueSatisfying(it -> assertThat(it).startsWith("2 calls"));
    var freed = full.withoutCall("a");
    assertThat(freed.rejectionReason()).isEmpty();
    assertThat(freed.waiting()).containsOnlyKeys("b");
    assertThat(freed.totalCalls()).isEqualTo(2);
  }

  @Test
  void aDrainingConnectorFinishesItsCallsAndAcceptsNoMore() {
    var leaving = CONNECTED.withCall("a", "ada").leaving();
    assertThat(leaving.rejectionReason()).contains("it is leaving");
    assertThat(leaving.isDrained()).isFalse();
    assertThat(leaving.withoutCall("a").isDrained()).isTrue();
    assertThat(CONNECTED.isDrained()).isFalse();
  }

  @Test
  void unknownMessagesAreIgnored() {
    assertThat(CONNECTED.withoutCall("never seen")).isEqualTo(CONNECTED);
  }
}
