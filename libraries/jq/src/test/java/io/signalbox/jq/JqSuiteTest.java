package io.signalbox.jq;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * jq's own tests, which are no part of this project: {@code *.test} of a folder that the
 * environment variable {@code JQ_TESTS} names. Prints how many hold, and each that does not.
 */
class JqSuiteTest {
  private static final double WANTED = 0.98;

  private static final List<String> ELSEWHERE =
      List.of("is not allowed", "modules cannot be imported", "no variable $[ENV]");

  private record Case(String file, int line, String program, String input, List<String> outputs) {
    boolean fails() {
      return input.isEmpty();
    }
  }

  @Test
  void deterministicExpressionsBehaveAsInJq() throws IOException {
    Optional<Path> folder = folder();
    assumeTrue(
        folder.isPresent(), "skipped: jq's tests are not here (JQ_TESTS names their folder)");
    int held = 0;
    int elsewhere = 0;
    List<String> differences = new ArrayList<>();
    for (Case each : cases(folder.orElseThrow())) {
      String difference = difference(each);
      if (difference.isEmpty()) {
        held++;
      } else if (ELSEWHERE.stream().anyMatch(difference::contains)) {
        elsewhere++;
      } else {
        differences.add(
            "%s:%d  %s%n    %s".formatted(each.file, each.line, each.program, difference));
      }
    }
    int asked = held + differences.size();
    assertThat(asked).as("the cases in JQ_TESTS").isPositive();
    report(differences, held, asked, elsewhere);
    assertThat((double) held / asked).isGreaterThanOrEqualTo(WANTED);
  }

  @SuppressWarnings("SystemOut") // it is there to be read
  private static void report(List<String> differences, int held, int asked, int elsewhere) {
    differences.forEach(System.out::println);
    System.out.printf(
        "jq's tests: %d of %d hold (%.1f %%); %d more are about files, modules or the process%n",
        held, asked, 100.0 * held / asked, elsewhere);
  }

  private static Optional<Path> folder() {
    return Optional.ofNullable(System.getenv("JQ_TESTS")).map(Path::of);
  }

  private static List<Case> cases(Path folder) throws IOException {
    List<Case> cases = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".test")).sorted().toList()) {
        read(file, cases);
      }
    }
    return cases;
  }

  /** Groups of lines: a program, its input and its outputs; or, after a mark, one that fails. */
  private static void read(Path file, List<Case> cases) throws IOException {
    List<String> lines = Files.readAllLines(file);
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).isBlank() || lines.get(i).startsWith("#")) {
        continue;
      }
      int first = i;
      while (i < lines.size() && !lines.get(i).isBlank()) {
        i++;
      }
      boolean fails = lines.get(first).startsWith("%%FAIL");
      String program = lines.get(fails ? first + 1 : first);
      String input = fails ? "" : lines.get(first + 1);
      List<String> outputs =
          fails
              ? List.of()
              : lines.subList(first + 2, i).stream().filter(it -> !it.startsWith("#")).toList();
      cases.add(new Case(file.getFileName().toString(), first + 1, program, input, outputs));
    }
  }

  /** Empty where all is as it should be. */
  private static String difference(Case each) {
    try {
      List<JsonNode> values = JqEvaluation.all(each.program, each.input);
      if (each.fails()) {
        return "should not compile";
      }
      return JqEvaluation.same(values, each.outputs) ? "" : "gives " + values;
    } catch (ExpressionException e) {
      return each.fails() ? "" : e.reason();
    }
  }
}
