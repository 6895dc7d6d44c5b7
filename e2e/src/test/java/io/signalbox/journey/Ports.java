package io.signalbox.journey;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves ports for servers that must know their port before they start.
 *
 * <p>Ports are reserved in blocks. A JVM owns a block by listening on the block's last port until
 * it exits, so test JVMs that run at the same time never receive the same port. All ports are below
 * 32768, where Linux starts to assign ports to outgoing connections.
 */
public final class Ports {
  private static final int FIRST = 15_000;
  private static final int END = 20_000;
  private static final int BLOCK_SIZE = 4;

  /** A node's cluster port is this far above its HTTP port. */
  private static final int CLUSTER_OFFSET = 10_000;

  private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

  private Ports() {}

  static int free() throws IOException {
    return forThreeNodes();
  }

  /** Returns the first of three consecutive free ports whose cluster ports are also free. */
  public static synchronized int forThreeNodes() throws IOException {
    for (int port = FIRST; port < END; port += BLOCK_SIZE) {
      if (reserve(port)
          && IntStream.range(port, port + 3)
              .allMatch(it -> isFree(it) && isFree(it + CLUSTER_OFFSET))) {
        return port;
      }
    }
    throw new IOException("No block of ports is free between " + FIRST + " and " + END + ".");
  }

  private static boolean reserve(int block) {
    try {
      RESERVATIONS.add(
          new ServerSocket(block + BLOCK_SIZE - 1, 1, InetAddress.getLoopbackAddress()));
      return true;
    } catch (IOException _) {
      return false;
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}
