package io.signalbox.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jacoco.core.analysis.Analyzer;
import org.jacoco.core.analysis.CoverageBuilder;
import org.jacoco.core.analysis.IClassCoverage;
import org.jacoco.core.tools.ExecFileLoader;
import org.junit.jupiter.api.Test;

/**
 * Checks that the tests of all modules together execute at least 85 % of the lines of the core
 * modules, the libraries and the extensions. Maven runs this class last, in an execution of its
 * own.
 */
class CoverageJourney {
  private static final PathMatcher CLASSES =
      FileSystems.getDefault()
          .getPathMatcher(
              "glob:../{protocol,runtime,agents,libraries/*,extensions/*}/target/classes");
  private static final double MINIMUM = 0.85;

  @Test
  void theTestsExecuteMostLinesOfTheCoreModules() throws IOException {
    List<Path> executions = find(it -> it.endsWith("target/jacoco.exec"));
    assumeTrue(
        executions.stream().anyMatch(it -> it.endsWith("e2e/target/jacoco.exec")),
        "Coverage can be judged only after the journeys have run under JaCoCo.");
    ExecFileLoader loader = new ExecFileLoader();
    for (Path execution : executions) {
      loader.load(execution.toFile());
    }
    CoverageBuilder coverage = new CoverageBuilder();
    Analyzer analyzer = new Analyzer(loader.getExecutionDataStore(), coverage);
    for (Path classes : find(CLASSES)) {
      analyzer.analyzeAll(classes.toFile());
    }
    int lines =
        coverage.getClasses().stream().mapToInt(it -> it.getLineCounter().getTotalCount()).sum();
    int covered =
        coverage.getClasses().stream().mapToInt(it -> it.getLineCounter().getCoveredCount()).sum();
    assertThat((double) covered / lines)
        .as("%d of %d lines; least covered:%n%s", covered, lines, lowest(coverage))
        .isGreaterThanOrEqualTo(MINIMUM);
  }

  private static String lowest(CoverageBuilder coverage) {
    return coverage.getClasses().stream()
        .sorted(
            Comparator.comparingInt((IClassCoverage it) -> it.getLineCounter().getMissedCount())
                .reversed())
        .limit(20)
        .map(it -> it.getLineCounter().getMissedCount() + " lines of " + it.getName() + "\n")
        .reduce("", String::concat);
  }

  private static List<Path> find(PathMatcher matcher) throws IOException {
    try (Stream<Path> found = Files.find(Path.of(".."), 4, (file, _) -> matcher.matches(file))) {
      return found.toList();
    }
  }
}
