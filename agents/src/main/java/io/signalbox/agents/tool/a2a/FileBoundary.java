package io.signalbox.agents.tool.a2a;

import io.signalbox.formats.file.A2aFiles;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells the next chunk of a file from another file of the same name. Chunks of logs and tables
 * often begin alike, so only a format's signature starts a file. All methods are pure.
 */
final class FileBoundary {
  /** The first bytes of the formats whose files are damaged if they are concatenated. */
  private static final List<Pattern> SIGNATURES =
      Stream.of(
              "\\x89PNG",
              "\\xFF\\xD8\\xFF",
              "GIF8[79]a",
              "II\\*\\x00|MM\\x00\\*",
              "RIFF....(WEBP|WAVE|AVI )",
              "....ftyp",
              "ID3[\\x02-\\x04]",
              "fLaC",
              "%PDF-",
              "<\\?xml |<svg ",
              "(?i)<!doctype ")
          .map(it -> Pattern.compile(it, Pattern.DOTALL))
          .toList();

  /** The number of Base64 characters that hold the longest signature. */
  private static final int SIGNATURE_LENGTH = 16;

  private static final String ZIP_ENTRY = "PK\3\4";
  private static final String ZIP_END = "PK\5\6";
  private static final int ZIP_END_LENGTH = 22;
  private static final long ZIP64_OFFSET = 0xFFFFFFFFL;

  /** An archive is not examined further back than this, so that the time stays linear. */
  private static final int MAX_ZIP_CHUNKS = 10_000;

  private FileBoundary() {}

  /** Returns whether a new file begins after the chunks. All values are Base64. */
  static boolean liesBetween(List<String> chunks, String next) {
    String one = firstBytes(chunks.getFirst());
    String other = firstBytes(next);
    // Each entry of an archive has the signature, and an image may follow a prolog or be nested.
    if (other.startsWith(ZIP_ENTRY)) {
      return one.startsWith(ZIP_ENTRY) && isWholeZip(chunks);
    }
    if (other.startsWith("<svg ") && !bytes(chunks.getLast()).stripTrailing().endsWith("svg>")) {
      return false;
    }
    return SIGNATURES.stream()
        .anyMatch(it -> it.matcher(one).lookingAt() && it.matcher(other).lookingAt());
  }

  /** The last record states where it lies, which tells it from that of an archive in an entry. */
  private static boolean isWholeZip(List<String> chunks) {
    String last = bytes(chunks.getLast());
    int end = last.lastIndexOf(ZIP_END);
    if (end < 0 || end + ZIP_END_LENGTH > last.length() || chunks.size() > MAX_ZIP_CHUNKS) {
      return false;
    }
    long before = chunks.stream().mapToLong(FileBoundary::length).sum() - last.length();
    long directoryOffset = number(last, end + 16);
    return directoryOffset == ZIP64_OFFSET
        || directoryOffset + number(last, end + 12) == before + end;
  }

  private static long length(String base64) {
    int padding = base64.endsWith("==") ? 2 : base64.endsWith("=") ? 1 : 0;
    return (base64.length() - padding) * 3L / 4;
  }

  private static long number(String bytes, int at) {
    long value = 0;
    for (int i = 3; i >= 0; i--) {
      value = (value << 8) | bytes.charAt(at + i);
    }
    return value;
  }

  private static String firstBytes(String base64) {
    return bytes(base64.substring(0, Math.min(base64.length(), SIGNATURE_LENGTH)));
  }

  private static String bytes(String base64) {
    return A2aFiles.decode(base64)
        .map(it -> new String(it, StandardCharsets.ISO_8859_1))
        .orElse("");
  }
}
