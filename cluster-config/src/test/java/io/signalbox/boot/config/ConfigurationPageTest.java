package io.signalbox.boot.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ConfigurationPageTest {
  @Test
  void thePageMatchesTheReferenceFiles() throws Exception {
    Path generated =
        Files.createDirectories(Path.of("../cluster-config/target")).resolve("configuration.md");
    Files.writeString(generated, ConfigurationPage.text());
    assertThat(Path.of("../docs/reference/configuration.md"))
        .as(
            "The page is out of date. Run: cp cluster-config/target/%s docs/reference/",
            generated.getFileName())
        .hasSameTextualContentAs(generated);
  }

  @Test
  void everySettingAndGroupIsDescribedInSentences() {
    assertThat(ConfigurationPage.entries())
        .filteredOn(it -> !it.description().matches("[A-Z].* .*\\."))
        .map(ConfigurationPage.Entry::path)
        .as("These need a comment that starts with a capital and ends with a full stop")
        .isEmpty();
  }

  @Test
  void thePageListsEverySetting() {
    assertThat(ConfigurationPage.entries())
        .filteredOn(it -> !it.isGroup())
        .map(ConfigurationPage.Entry::path)
        .containsExactlyInAnyOrderElementsOf(
            ConfigTree.settings(ConfigTree.defaults(), "signalbox"));
  }
}
