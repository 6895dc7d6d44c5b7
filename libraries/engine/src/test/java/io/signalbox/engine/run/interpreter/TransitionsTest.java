package io.signalbox.engine.run.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.protocol.run.RunEvent;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that random runs and the interpreter's tests together reach exactly the transitions listed
 * in {@code transitions/}. The lists state which events apply to each task state, and the result of
 * each input in each phase. {@code -Dproof.write=true} regenerates them; review the changes before
 * committing.
 */
@Tag("slow")
class TransitionsTest {
  private static final Path LISTS =
      Path.of(
          System.getProperty("tests.root", "../.."),
          "libraries/engine/src/test/resources/transitions");
  private static final Set<String> OWN = Set.of("TransitionsTest.class", "CrashPropertyTest.class");

  @Test
  void theInvariantsHoldForAnyInput() {
    CrashPropertyTest.disturbed(CrashPropertyTest.QUICK_CASES);
  }

  @Test
  @Tag("long")
  void everyTransitionIsVisitedAndNoOther() throws Exception {
    visitAll();
    compare("facts.txt", TransitionCoverage.EVER.facts());
    compare("decisions.txt", TransitionCoverage.EVER.decisions());
  }

  @Test
  void everyKindOfEventAndInputIsListed() throws IOException {
    assertThat(subjects("facts.txt")).isEqualTo(names(RunEvent.class));
    assertThat(subjects("decisions.txt")).isEqualTo(names(RunInput.class));
  }

  /** Random runs, and every test of this package that plays a run. */
  private static void visitAll() throws Exception {
    CrashPropertyTest.disturbed(CrashPropertyTest.ALL_CASES);
    for (Class<?> test : tests()) {
      for (Method method : test.getDeclaredMethods()) {
        if (method.isAnnotationPresent(Test.class)) {
          var constructor = test.getDeclaredConstructor();
          method.invoke(constructor.newInstance());
        }
      }
    }
  }

  private static List<Class<?>> tests() throws Exception {
    Path classes =
        Path.of(TransitionsTest.class.getProtectionDomain().getCodeSource().getLocation().toURI())
            .resolve(TransitionsTest.class.getPackageName().replace('.', '/'));
    List<Class<?>> found = new ArrayList<>();
    try (Stream<Path> files = Files.list(classes)) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.endsWith("Test.class") && !OWN.contains(name)) {
          found.add(
              Class.forName(
                  TransitionsTest.class.getPackageName() + "." + name.replace(".class", "")));
        }
      }
    }
    return found;
  }

  /** Each line that is declared must be seen, but for those after a question mark: they may be. */
  private static void compare(String list, Set<String> seen) throws IOException {
    List<String> declared = Files.readAllLines(LISTS.resolve(list));
    Set<String> rare = new TreeSet<>();
    Set<String> sure = new TreeSet<>();
    declared.forEach(
        line -> {
          if (line.startsWith("? ")) {
            rare.add(line.substring(2));
          } else {
            sure.add(line);
          }
        });
    if (Boolean.getBoolean("proof.write")) {
      List<String> lines = new ArrayList<>();
      seen.stream().filter(line -> !rare.contains(line)).forEach(lines::add);
      rare.forEach(line -> lines.add("? " + line));
      Files.writeString(LISTS.resolve(list), String.join("\n", lines) + "\n");
      return;
    }
    assertThat(seen).as(list + ": every transition is visited").containsAll(sure);
    Set<String> known = new TreeSet<>(sure);
    known.addAll(rare);
    Set<String> unknown = new TreeSet<>(seen);
    unknown.removeAll(known);
    assertThat(unknown).as(list + ": what is new; -Dproof.write=true writes it down").isEmpty();
  }

  /** The first word of each line. */
  private static Set<String> subjects(String list) throws IOException {
    Set<String> subjects = new TreeSet<>();
    for (String line : Files.readAllLines(LISTS.resolve(list))) {
      subjects.add(line.replaceFirst("^\\? ", "").split("[ :]", 2)[0]);
    }
    return subjects;
  }

  private static Set<String> names(Class<?> kind) {
    Set<String> names = new TreeSet<>();
    Arrays.stream(kind.getPermittedSubclasses()).map(Class::getSimpleName).forEach(names::add);
    return names;
  }
}
