package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the guide shows the connection code that the browser tests run, and its size. */
final class WebChatGuideTest {
  @ParameterizedTest
  @ValueSource(strings = {"connect-ai-sdk.ts", "connect-ag-ui.ts"})
  void aPageConnectsWithAtMostFifteenLinesAndNoPackageOfOurs(String file) throws IOException {
    Path root = CompiledClasses.repository();
    String code = Files.readString(root.resolve("examples/support-chat/src").resolve(file));
    assertThat(code.lines().filter(it -> !it.isBlank() && !it.strip().startsWith("//")))
        .hasSizeLessThanOrEqualTo(15)
        .allMatch(it -> it.length() <= 125)
        .noneMatch(
            it ->
                it.startsWith("import")
                    && !it.matches(".* from \"(ai|@ai-sdk/react|@ag-ui/client)\";"));
    assertThat(Files.readString(root.resolve("docs/guides/web-chat.md"))).contains(code);
  }
}
