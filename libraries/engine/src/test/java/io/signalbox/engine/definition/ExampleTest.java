package io.signalbox.engine.definition;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Checks that the examples of the DSL extensions can be deployed. */
class ExampleTest {
  @TestFactory
  List<DynamicTest> everyExampleIsValid() throws IOException {
    try (var files =
        Files.list(Path.of(System.getProperty("tests.root", "../.."), "examples/beyond"))) {
      return files
          .filter(file -> file.toString().endsWith(".yaml"))
          .sorted()
          .map(
              file ->
                  DynamicTest.dynamicTest(
                      file.toString(),
                      () ->
                          assertThat(new DefinitionReader().read(Files.readString(file)))
                              .isInstanceOf(DefinitionReadResult.Valid.class)))
          .toList();
    }
  }
}
