package io.signalbox.agents.tool.mcp.stdio;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.ScriptInterpreters;
import io.signalbox.protocol.support.platform.Platform;
import io.signalbox.testing.TestTime;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class OrphanProcessReaperTest {
  @Test
  void onMacOsPsFindsOnlyTheProcessesWithTheMarker() throws Exception {
    try (var reaper = new OrphanProcessReaper(Platform.MACOS_AARCH64)) {
      ScriptInterpreters.require("ps");
      var first = new ProcessBuilder("cat");
      var second = new ProcessBuilder("cat");
      String marker = reaper.mark(first.environment());
      var _ = reaper.mark(second.environment());
      Process marked = first.start();
      Process other = second.start();
      try {
        reaper.killMarked(marker);

        assertThat(marked.waitFor(TestTime.scale(10), TimeUnit.SECONDS)).isTrue();
        assertThat(other.isAlive()).isTrue();
      } finally {
        marked.destroyForcibly();
        other.destroyForcibly();
      }
    }
  }
}
