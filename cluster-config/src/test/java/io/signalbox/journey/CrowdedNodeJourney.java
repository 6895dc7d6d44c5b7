package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs that are each within their own bounds, and too much together. */
class CrowdedNodeJourney {
  private static final double FOUR_MIB = (4 << 20) / (double) Runtime.getRuntime().maxMemory();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.runs.memory { tenant = %s, turns = %s }"
              .formatted(FOUR_MIB, FOUR_MIB));

  private final Client client = GATEWAY.client();

  @Test
  void aRunThatTakesItsTenantsMemoryFaultsAndOrdinaryOnesGoOn() throws Exception {
    client.deploy(
        "hoard",
        """
        do:
          - all:
              call: map
              with:
                in: '${ [range(3000)] }'
                each: n
                do: [{one: {set: {text: '${ "\\($n)" + ("y" * 10000) }'}}}]
        """);
    client.deploy("small", "do: [{one: {wait: {milliseconds: 200}}}]");
    String heavy = client.start("hoard", "");
    client.completed(client.start("small", ""));
    assertThat(client.ended(heavy).at("/error/detail").asText()).contains("runs.memory.tenant");
  }

  @Test
  void runsThatOnlyWaitLeaveMemoryAndLoseNothing() throws Exception {
    client.deploy(
        "sleeper",
        """
        do:
          - fill: {set: {items: '${ [range(8000) | {}] }'}}
          - rest: {wait: {seconds: 3}}
          - count: {set: {n: '${ .items | length }'}}
        """);
    assertThat(counts("sleeper")).containsOnly(8000);
  }

  @Test
  void turnsOfLargeValuesWaitForRoomAndAllComplete() throws Exception {
    client.deploy(
        "large",
        """
        do:
          - fill: {set: {text: '${ $workflow.id[0:1] * 3000000 }'}}
          - rest: {wait: {milliseconds: 100}}
          - count: {set: {n: '${ .text | length }'}}
        """);
    assertThat(counts("large")).containsOnly(3_000_000);
  }

  private List<Integer> counts(String workflow) throws Exception {
    List<String> runs = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      runs.add(client.start(workflow, ""));
    }
    List<Integer> counts = new ArrayList<>();
    for (String run : runs) {
      counts.add(client.completed(run).at("/output/n").asInt());
    }
    return counts;
  }
}
