package io.signalbox.agents.tool.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.mcp.McpConnectionPool.McpPoolShares;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class McpPoolSharesTest {
  /**
   * Each name begins with its holder's letter or a dash. Earlier ones were used earlier, and a star
   * marks a busy one.
   */
  private static McpPoolShares<String> pool(int limit, String... names) {
    return new McpPoolShares<>(
        IntStream.range(0, names.length)
            .mapToObj(
                i ->
                    new McpPoolShares.Use<>(
                        names[i],
                        Optional.of(names[i].substring(0, 1)).filter(it -> !it.equals("-")),
                        !names[i].endsWith("*"),
                        Instant.ofEpochSecond(i)))
            .toList(),
        limit);
  }

  @Test
  void aCallerWithManySessionsDisplacesOnlyItsOwn() {
    assertThat(pool(4, "b1", "a1", "a2", "a3", "a4").findReplaceable("a4")).contains("a1");
    assertThat(pool(4, "b1", "c1", "a1*", "a2*", "a3").findReplaceable("a3")).isEmpty();
  }

  @Test
  void aNewCallerDisplacesTheLargestHolder() {
    assertThat(pool(4, "b1", "a1", "a2", "a3", "c1").findReplaceable("c1")).contains("a1");
  }

  @Test
  void aQuarterStaysFreeForOtherCallers() {
    assertThat(pool(4, "a1*", "a2*", "a3*", "a4").fits("a4")).isFalse();
    assertThat(pool(4, "a1*", "a2*", "a3*", "b1").fits("b1")).isTrue();
  }

  @Test
  void aListingDisplacesOnlyAnotherListing() {
    assertThat(pool(2, "a1", "-1", "-2").findSpare("-2")).contains("-1");
    assertThat(pool(2, "a1", "a2", "-1").findSpare("-1")).isEmpty();
    assertThat(pool(3, "a1", "a2", "-1", "b1").findReplaceable("b1")).contains("-1");
  }
}
