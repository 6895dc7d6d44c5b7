package io.signalbox.boot.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Leaves no dead link in a distribution's Markdown pages. It copies the pages and data files that
 * they link to, and turns each link to source code into text that names the file.
 */
final class PageLinkRepairer {
  private static final Pattern LINK =
      Pattern.compile("\\[([^\\[\\]]*)]\\(([^)#:\\s]+)(?:#[^)\\s]*)?\\)");
  private static final Pattern SHIPPED = Pattern.compile(".*\\.(md|yaml|txt|conf|png)");

  private final Path sources;
  private final Path distribution;
  private final Deque<Path> pages = new ArrayDeque<>();

  PageLinkRepairer(Path sources, Path distribution) {
    this.sources = sources;
    this.distribution = distribution;
  }

  void repairAll() throws IOException {
    try (Stream<Path> files = Files.walk(distribution)) {
      files
          .map(distribution::relativize)
          .filter(it -> isPage(it) && !it.startsWith("runtime/legal"))
          .forEach(pages::add);
    }
    while (!pages.isEmpty()) {
      repair(pages.remove());
    }
  }

  private void repair(Path page) throws IOException {
    Matcher link = LINK.matcher(Files.readString(distribution.resolve(page)));
    StringBuilder repaired = new StringBuilder();
    while (link.find()) {
      Path target = page.resolveSibling(link.group(2)).normalize();
      if (!isLeftOut(target)) {
        continue;
      }
      if (SHIPPED.matcher(target.toString()).matches()) {
        copy(target);
      } else {
        String text = "%s (`%s` in the source code)".formatted(link.group(1), target);
        link.appendReplacement(repaired, Matcher.quoteReplacement(text));
      }
    }
    Files.writeString(distribution.resolve(page), link.appendTail(repaired));
  }

  /** A target that the sources lack is not a link, but code that resembles one. */
  private boolean isLeftOut(Path target) {
    return !target.isAbsolute()
        && !target.startsWith("..")
        && Files.exists(sources.resolve(target))
        && !Files.exists(distribution.resolve(target));
  }

  private void copy(Path file) throws IOException {
    Path copy = distribution.resolve(file);
    Files.createDirectories(copy.getParent());
    Files.copy(sources.resolve(file), copy);
    if (isPage(file)) {
      pages.add(file);
    }
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }
}
