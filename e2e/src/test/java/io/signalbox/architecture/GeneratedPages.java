package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps the generated parts of reference pages equal to their sources. */
final class GeneratedPages {
  private static final Path FOLDER = Path.of("docs/reference");
  private static final Pattern MARKUP =
      Pattern.compile(
          "(?<code>`[^`]*`)"
              + "|(?<page>\\b(?:docs|examples)/[\\w/-]+\\.md)(?<anchor>(?:#[\\w-]+)?)"
              + "|(?<option>(?<![\\w-])--[a-z][a-z-]*)"
              + "|[*<]");

  private GeneratedPages() {}

  /** Fails if generating would change the page, and names the command that updates it. */
  static void assertCurrent(String name, UnaryOperator<String> generator) throws IOException {
    Path repository = CompiledClasses.repository();
    Path page = FOLDER.resolve(name);
    Path generated = Path.of("e2e/target", name);
    String expected = generator.apply(Files.readString(repository.resolve(page)));
    Files.createDirectories(repository.resolve("e2e/target"));
    Files.writeString(repository.resolve(generated), expected);

    assertThat(repository.resolve(page))
        .as("The page is out of date. To regenerate it, run: cp %s %s", generated, page)
        .hasContent(expected);
  }

  /** Replaces everything that follows the marker. */
  static String replaceRest(String page, String marker, String rest) {
    assertThat(page).contains(marker);
    return page.substring(0, page.indexOf(marker)) + marker + rest;
  }

  /** Converts a description, in which a page is named by its path in the repository. */
  static String markdown(String description) {
    Matcher found = MARKUP.matcher(description);
    return found.replaceAll(_ -> Matcher.quoteReplacement(convert(found)));
  }

  private static String convert(Matcher found) {
    String page = found.group("page");
    if (page != null) {
      String target = FOLDER.relativize(Path.of(page)) + found.group("anchor");
      return "[%s](%s)".formatted(page.replaceFirst("^docs/", ""), target);
    }
    if (found.group("option") != null) {
      return "`" + found.group() + "`";
    }
    return found.group("code") != null ? found.group() : "\\" + found.group();
  }
}
