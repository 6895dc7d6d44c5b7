package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads command input from a file, from standard input ({@code -}) or from inline JSON. */
final class Input {
  private Input() {}

  static String file(String name) throws Trouble {
    try {
      return name.equals("-")
          ? new String(System.in.readAllBytes(), StandardCharsets.UTF_8)
          : Files.readString(Path.of(name));
    } catch (NoSuchFileException e) {
      throw Trouble.here("File \"" + name + "\" does not exist.", "Check the path.");
    } catch (IOException e) {
      throw Trouble.here(
          "Cannot read \"" + name + "\": " + e.getMessage(),
          "Check that the file is readable UTF-8 text.");
    }
  }

  /** Parses an argument that is inline JSON, {@code @FILE} or {@code -}. */
  static JsonNode json(String given) throws Trouble {
    if (given.equals("-")) {
      return Json.parse(file("-"), "Standard input");
    }
    if (given.startsWith("@")) {
      return Json.parse(file(given.substring(1)), given.substring(1));
    }
    return Json.parse(given, "The input");
  }
}
