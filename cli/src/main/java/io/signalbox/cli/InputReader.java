package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads command input from a file, from standard input ({@code -}) or from inline JSON. */
public final class InputReader {
  private static final int MAX_BYTES = 32 << 20;

  private InputReader() {}

  public static String readFile(String name) throws CliException {
    return readFile(Path.of(name));
  }

  /** Reads a text file in UTF-8, UTF-16 or UTF-32. */
  public static String readFile(Path file) throws CliException {
    boolean isStandardInput = file.toString().equals("-");
    String name = isStandardInput ? "Standard input" : file.toString();
    try {
      byte[] bytes = isStandardInput ? System.in.readNBytes(MAX_BYTES + 1) : readBytes(file);
      if (bytes.length > MAX_BYTES) {
        throw CliException.local(name + " is larger than 32 MiB.", "Check the path, or split it.");
      }
      return TextDecoder.decode(bytes, name);
    } catch (NoSuchFileException e) {
      throw CliException.local("File \"" + name + "\" does not exist.", "Check the path.");
    } catch (IOException e) {
      throw CliException.local(
          "Cannot read \"" + name + "\": " + e.getMessage(),
          Files.isDirectory(file)
              ? "Name a file. `signalbox resources apply` takes a folder of resource files."
              : "Check that the file is readable.");
    }
  }

  private static byte[] readBytes(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(MAX_BYTES + 1);
    }
  }

  /**
   * Refuses an argument or a variable in which Java has replaced the bytes that the locale's
   * encoding does not have.
   */
  public static void requireDecoded(String text, String source) throws CliException {
    if (text.indexOf('\uFFFD') >= 0) {
      throw CliException.local(
          "%s has characters that cannot be read in this locale's encoding, %s."
              .formatted(source, System.getProperty("native.encoding")),
          "Write it in UTF-8 and set a UTF-8 locale, such as LC_ALL=C.UTF-8, or use a file.");
    }
  }

  /** Parses an argument that is inline JSON, {@code @FILE} or {@code -}. */
  public static JsonNode readJson(String argument) throws CliException {
    return readJson(argument, "The input");
  }

  /** Like {@link #readJson(String)}, but {@code source} names a literal in the error message. */
  static JsonNode readJson(String argument, String source) throws CliException {
    if (argument.equals("-")) {
      return CliJson.parse(readFile("-"), "Standard input");
    }
    if (argument.startsWith("@")) {
      return CliJson.parse(readFile(argument.substring(1)), argument.substring(1));
    }
    return CliJson.parse(argument, source);
  }

  /**
   * Returns whether the user answers yes. The question goes to standard error, so that standard
   * output can be JSON.
   */
  static boolean confirm(String question) {
    TerminalWriter.standardError().prompt(question + " [y/N] ");
    String answer;
    try {
      answer =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
    } catch (IOException unreadable) {
      answer = null;
    }
    boolean isYes = answer != null && answer.strip().matches("(?i)y|yes");
    if (!isYes) {
      TerminalWriter.standardError().println("");
    }
    return isYes;
  }
}
