package io.signalbox.bench.traffic;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;

/** Reads the HTTP/1.1 requests or responses of one connection, one after the other. */
final class HttpMessageReader {
  private final InputStream in;
  private final byte[] buffer = new byte[16_384];
  private int position;
  private int limit;
  private long pauseNanos;

  /** The first line of a message and what its headers say. */
  record Head(String line, int length, boolean chunked, boolean closes, boolean hasRetryAfter) {}

  /** Receives a body in the pieces in which it arrives. */
  interface BodySink {
    void accept(byte[] bytes, int offset, int length);
  }

  HttpMessageReader(InputStream in) {
    this.in = in;
  }

  /** Waits for this time before each further read of the current message. */
  void pauseBetweenReads(Duration pause) {
    pauseNanos = pause.toNanos();
  }

  Head readHead() throws IOException {
    pauseNanos = 0;
    String first = readLine();
    int length = 0;
    boolean chunked = false;
    boolean closes = false;
    boolean hasRetryAfter = false;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      String header = line.toLowerCase(Locale.ROOT);
      if (header.startsWith("content-length:")) {
        length = parseNumber(header.substring("content-length:".length()), 10);
      }
      chunked |= header.startsWith("transfer-encoding:") && header.contains("chunked");
      closes |= header.startsWith("connection:") && header.contains("close");
      hasRetryAfter |= header.startsWith("retry-after:");
    }
    return new Head(first, length, chunked, closes, hasRetryAfter);
  }

  void readBody(Head head, BodySink sink) throws IOException {
    if (!head.chunked()) {
      copy(head.length(), sink);
      return;
    }
    for (int size = parseNumber(readLine(), 16); size > 0; size = parseNumber(readLine(), 16)) {
      copy(size, sink);
      readLine();
    }
    readLine();
  }

  private static int parseNumber(String text, int radix) throws IOException {
    try {
      return Integer.parseInt(text.strip(), radix);
    } catch (NumberFormatException e) {
      throw new IOException("The length \"" + text + "\" is not a number.", e);
    }
  }

  private void copy(int length, BodySink sink) throws IOException {
    for (int left = length; left > 0; ) {
      fill();
      int piece = Math.min(left, limit - position);
      sink.accept(buffer, position, piece);
      position += piece;
      left -= piece;
    }
  }

  private String readLine() throws IOException {
    String line = "";
    while (true) {
      fill();
      int start = position;
      while (position < limit && buffer[position] != '\n') {
        position++;
      }
      line = line.concat(new String(buffer, start, position - start, StandardCharsets.ISO_8859_1));
      if (position < limit) {
        position++;
        return line.stripTrailing();
      }
    }
  }

  private void fill() throws IOException {
    if (position < limit) {
      return;
    }
    if (pauseNanos > 0 && limit < buffer.length) {
      LockSupport.parkNanos(pauseNanos);
    }
    position = 0;
    limit = in.read(buffer);
    if (limit < 0) {
      throw new EOFException("The connection was closed.");
    }
  }
}
