package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class StoredLoginTest {
  private static final StoredLogin LOGIN =
      new StoredLogin("https://gateway.example.com", "sbk_own");

  private static Optional<String> keyFor(String url, Path data) throws CliException {
    ConnectionOptions options =
        CommandLine.populateCommand(
            new ConnectionOptions(), "--url", url, "--data", data.toString());
    try (GatewayClient client = options.open()) {
      return client.key();
    }
  }

  @Test
  void onlyItsOwnerCanReadTheFileEvenIfAnEarlierOneWasOpen(@TempDir Path data) throws Exception {
    Path file = Files.writeString(StoredLogin.file(data), "{}");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    LOGIN.write(data);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
  }

  @Test
  void theKeyGoesOnlyToTheServerThatIssuedIt(@TempDir Path data) throws Exception {
    LOGIN.write(data);
    assertThat(keyFor("https://gateway.example.com/", data)).contains("sbk_own");
    assertThat(keyFor("https://other.example.com", data)).isEmpty();
  }

  @Test
  void eachCodingAgentGetsAPermittedModelAndPrefersItsOwnProvider() {
    List<String> models =
        List.of("fast", "anthropic/claude-sonnet-4-5", "openai/text-embedding-3-small");
    assertThat(CodingAgentSettings.describe(LOGIN.url(), "signalbox login --print-key", models))
        .contains("claude --model anthropic/claude-sonnet-4-5", "codex exec --model fast")
        .contains(
            "gemini --model fast", "opencode --model openai/fast", "\"models\": {\"fast\": {}}");
    List<String> claude = List.of("anthropic/claude-3-haiku", "anthropic/claude-sonnet-4-5");
    assertThat(CodingAgentSettings.describe(LOGIN.url(), "key", claude)).doesNotContain("haiku");
  }
}
