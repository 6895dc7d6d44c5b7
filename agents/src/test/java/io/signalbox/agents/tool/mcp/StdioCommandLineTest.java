package io.signalbox.agents.tool.mcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StdioCommandLineTest {
  private static final Platform MAC = Platform.MACOS_AARCH64;

  @Test
  void linuxEnforcesEveryLimit() throws CallException {
    assertThat(wrap(Platform.LINUX_AARCH64, 4096, Optional.of("7:8")))
        .startsWith("setsid", "prlimit")
        .contains("--as=4096", "--nofile=64", "--fsize=8192", "--no-new-privs", "--reuid=7")
        .endsWith("--", "server", "a b");
    assertThat(wrap(Platform.LINUX_X86_64, 0, Optional.empty()))
        .noneMatch(it -> it.startsWith("--as"));
  }

  @Test
  void macOsRefusesALimitThatItCannotEnforce() {
    assertThatThrownBy(() -> wrap(MAC, 4096, Optional.empty()))
        .hasMessageContaining("mcp.stdio.memory = 0");
    assertThatThrownBy(() -> wrap(MAC, 0, Optional.of("7:8")))
        .hasMessageContaining("cannot run as user 7:8 on macos-aarch64");
  }

  @Test
  void macOsEnforcesTheOtherLimitsWhateverTheServersEnvironment(@TempDir Path folder)
      throws CallException, IOException {
    String script = "ulimit -n; echo \"$0\"; head -c 9000 /dev/zero >large";
    var server =
        new ProcessBuilder(
            StdioCommandLine.wrap(
                MAC, limits(0, Optional.empty()), "sh", List.of("-c", script, "a $b")));
    Path startup = Files.writeString(folder.resolve("startup"), "ulimit() { :; }");
    server.directory(folder.toFile()).environment().put("BASH_ENV", startup.toString());

    assertThat(server.start().inputReader().lines().toList()).containsExactly("64", "a $b");
    assertThat(folder.resolve("large")).hasSize(8192);
  }

  private static List<String> wrap(Platform platform, long memory, Optional<String> user)
      throws CallException {
    return StdioCommandLine.wrap(platform, limits(memory, user), "server", List.of("a b"));
  }

  private static McpSettings.Stdio limits(long memory, Optional<String> user) {
    return new McpSettings.Stdio(true, List.of(), 1, memory, 64, 8192, user);
  }
}
