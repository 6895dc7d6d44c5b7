package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.retry.RetryRule;
import io.signalbox.engine.run.retry.RetryStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Generates the manual's table of retry rules from the one that drives the engine. */
final class RetryRulesPageTest {
  private static final String PAGE = "docs/reference/retries.md";
  private static final String GENERATED = "e2e/target/retries.md";
  private static final String MARKER = "<!-- This table is generated from RetryRule.java. -->\n\n";
  private static final String HEADER =
      "| The earlier call | The arguments are the same | The arguments have changed |\n|---|---|---|\n";

  @Test
  void thePageHasTheRulesOfTheEngine() throws IOException {
    Path repository = CompiledClasses.repository();
    String page = Files.readString(repository.resolve(PAGE));
    assertThat(page).contains(MARKER);
    int start = page.indexOf(MARKER) + MARKER.length();
    String expected =
        page.substring(0, start)
            + HEADER
            + Stream.of(RetryRule.values()).map(this::row).collect(Collectors.joining("\n"))
            + page.substring(page.indexOf("\n\n", start));
    Files.writeString(repository.resolve(GENERATED), expected);

    assertThat(repository.resolve(PAGE))
        .as("The page is out of date. To regenerate it, run: cp %s %s", GENERATED, PAGE)
        .hasContent(expected);
  }

  private String row(RetryRule rule) {
    return "| %s | %s | %s |"
        .formatted(rule.earlierCall(), title(rule.stepFor(true)), title(rule.stepFor(false)));
  }

  private static String title(RetryStep step) {
    return step.name().charAt(0) + step.name().substring(1).toLowerCase(Locale.ROOT);
  }
}
