package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that each run with much data is limited individually. */
class HeavyRunsJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.runs { max-batch-bytes = 2 MiB, max-data-bytes = 8 MiB }
          signalbox.http.max-inline-bytes = 1 MiB
          """);

  private final Client client = GATEWAY.client();

  @Test
  void aRunThatExceedsItsDataLimitFaultsAndOthersContinue() throws Exception {
    client.deploy(
        "gather",
        """
        do:
          - all:
              call: map
              with:
                in: '${ [range(40)] }'
                each: n
                do: [{one: {set: {text: '${ "\\($n)" + ("y" * 1000000) }'}}}]
        """);
    client.deploy("small", "do: [{one: {set: {ok: true}}}]");
    String heavy = client.start("gather", "");
    client.completed(client.start("small", ""));
    JsonNode ended = client.ended(heavy);
    assertThat(ended.path("status").asText()).isEqualTo("faulted");
    assertThat(ended.at("/error/detail").asText()).contains("max-data-bytes");
  }

  @Test
  void aHistoryPageInlinesValuesUpToALimitAndLinksTheRest() throws Exception {
    client.deploy(
        "repeat",
        """
        do:
          - all:
              for: {each: i, in: '${ [range(30)] }'}
              do: [{one: {set: {text: '${ "y" * 300000 }'}}}]
        """);
    String run = client.start("repeat", "");
    client.completed(run);
    String page =
        client.get("/v1/runs/" + run + "/history?limit=500").expect(200).json().toString();
    assertThat(page.length()).isLessThan(3_000_000);
    assertThat(page).contains("$large");
  }
}
