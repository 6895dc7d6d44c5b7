package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads command input from a file, from standard input ({@code -}) or from inline JSON. */
final class InputReader {
  private InputReader() {}

  static String readFile(String name) throws CliException {
    try {
      return name.equals("-")
          ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
          : Files.readString(Path.of(name));
    } catch (NoSuchFileException e) {
      throw CliException.local("File \"" + name + "\" does not exist.", "Check the path.");
    } catch (IOException e) {
      throw CliException.local(
          "Cannot read \"" + name + "\": " + e.getMessage(),
          "Check that the file is readable UTF-8 text.");
    }
  }

  /** Parses an argument that is inline JSON, {@code @FILE} or {@code -}. */
  static JsonNode readJson(String argument) throws CliException {
    if (argument.equals("-")) {
      return CliJson.parse(readFile("-"), "Standard input");
    }
    if (argument.startsWith("@")) {
      return CliJson.parse(readFile(argument.substring(1)), argument.substring(1));
    }
    return CliJson.parse(argument, "The input");
  }
}
