package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests runs that are each within their own limits but together exceed the node's. */
class NodeMemoryLimitJourney {
  private static final double FOUR_MIB = (4 << 20) / (double) Runtime.getRuntime().maxMemory();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.runtime.runs.memory { tenant = %s, batches = %s }"
              .formatted(FOUR_MIB, FOUR_MIB));

  private final Client client = GATEWAY.client();

  @Test
  void aRunThatTakesItsTenantsMemoryFaultsAndOrdinaryOnesContinue() throws Exception {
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
  void waitingRunsArePassivatedAndLoseNothing() throws Exception {
    client.deploy(
        "sleeper",
        """
        do:
          - fill: {set: {items: '${ [range(.n) | {}] }'}}
          - rest: {wait: {seconds: 3}}
          - count: {set: {n: '${ .items | length }'}}
        """);
    // each is smaller than those that wait already: the largest would fault if it were still at
    // work
    Map<String, Integer> sizes = new HashMap<>();
    for (int n = 8700; n >= 8000; n -= 100) {
      String run = client.start("sleeper", "input: {n: " + n + "}");
      Eventually.get(
          "it has filled its list",
          () -> client.get("/v1/runs/" + run).json().path("status").asText(),
          it -> !it.equals("running"));
      sizes.put(run, n);
    }
    for (var run : sizes.entrySet()) {
      assertThat(client.completed(run.getKey()).at("/output/n").asInt()).isEqualTo(run.getValue());
    }
  }

  @Test
  void batchesWithLargeValuesWaitForMemoryAndAllComplete() throws Exception {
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
