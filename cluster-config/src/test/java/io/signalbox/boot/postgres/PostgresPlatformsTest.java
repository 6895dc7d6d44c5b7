package io.signalbox.boot.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.protocol.support.platform.Platform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PostgresPlatformsTest {
  @Test
  void eachPlatformHasItsOwnBinaries() {
    assertThat(
            List.of(
                Platform.LINUX_X86_64,
                Platform.LINUX_AARCH64,
                Platform.MACOS_X86_64,
                Platform.MACOS_AARCH64))
        .map(PostgresBinaries::resourceName)
        .containsExactly(
            "/postgres-linux-x86_64",
            "/postgres-linux-arm_64",
            "/postgres-darwin-x86_64",
            "/postgres-darwin-arm_64");
  }

  @Test
  void aBuildForAnotherPlatformIsRefusedAndLeavesNothingBehind(@TempDir Path cache) {
    Platform other = Platform.current().isMacOs() ? Platform.LINUX_X86_64 : Platform.MACOS_X86_64;

    assertThatThrownBy(() -> PostgresBinaries.install(cache, other))
        .hasMessageContainingAll("no embedded PostgreSQL for " + other.id(), "--db-url");
    assertThat(cache).isEmptyDirectory();
  }

  @Test
  void rootNeedsOnlyTheDefaultCapabilitiesOfAContainer() throws IOException {
    PostgresAccount.requireCapabilities(List.of("CapInh:\t0000", "CapEff:\t00000000a80425fb"));
    assertThatThrownBy(() -> PostgresAccount.requireCapabilities(List.of("CapEff:\t0000")))
        .hasMessageContainingAll("SETUID", "ordinary user", "--db-url");
  }

  @Test
  void onlyLinuxSwitchesFromRootToAnotherUser() throws IOException {
    assertThat(PostgresAccount.select(Platform.LINUX_AARCH64, true).isSeparateUser()).isTrue();
    assertThat(PostgresAccount.select(Platform.MACOS_AARCH64, false).isSeparateUser()).isFalse();
    assertThatThrownBy(() -> PostgresAccount.select(Platform.MACOS_AARCH64, true))
        .hasMessageContaining("without sudo");
    assertThatThrownBy(() -> PostgresAccount.select(Platform.of("Windows 11", "amd64"), false))
        .hasMessageContainingAll("--db-url", "WSL");
  }
}
