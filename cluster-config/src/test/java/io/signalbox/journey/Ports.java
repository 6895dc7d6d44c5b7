package io.signalbox.journey;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.stream.IntStream;

/** Ports for those who cannot take any and tell. */
public final class Ports {
  private Ports() {}

  static int free() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  /**
   * The first of three in a row, which are free, as are those 10 000 above. All lie below 32 768,
   * from where outgoing connections take theirs.
   */
  public static int forThreeNodes() throws IOException {
    int from = 20_000 + (int) (ProcessHandle.current().pid() % 2_000);
    for (int port = from; port < from + 600; port += 3) {
      if (IntStream.range(port, port + 3).allMatch(it -> isFree(it) && isFree(it + 10_000))) {
        return port;
      }
    }
    throw new IOException("no free ports in a row from " + from);
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
