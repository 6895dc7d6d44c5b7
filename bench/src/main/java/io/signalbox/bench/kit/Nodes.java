package io.signalbox.bench.kit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A cluster of gateway nodes on this machine, each a separate process. Nodes are listed oldest
 * first.
 */
public final class Nodes implements AutoCloseable {
  private static final int BETWEEN =
      10_000; // The offset from a node's HTTP port to its cluster port.

  private final Path data;
  private final Postgres.Base base;
  private final List<String> flags;
  private final int port;
  private final int size;
  private final List<Node> running = new CopyOnWriteArrayList<>();

  /** A node and its index, counted from 1. */
  public record Node(int index, Server server) {}

  private Nodes(Path data, Postgres.Base base, List<String> flags, int port, int size) {
    this.data = data;
    this.base = base;
    this.flags = flags;
    this.port = port;
    this.size = size;
  }

  /** Starts the given number of nodes and returns when all are ready. */
  public static Nodes start(Path data, Postgres.Base base, List<String> flags, int size)
      throws IOException, InterruptedException {
    return start(data, base, flags, Server.OWN, size);
  }

  /**
   * Starts the nodes from another build.
   *
   * @param classPath the class path of the initial nodes; restarted nodes use this build
   */
  public static Nodes start(
      Path data, Postgres.Base base, List<String> flags, String classPath, int size)
      throws IOException, InterruptedException {
    Nodes nodes = new Nodes(data, base, flags, freePort(size), size);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Server>> starting = new ArrayList<>();
      for (int i = 1; i <= size; i++) {
        int index = i;
        starting.add(threads.submit(() -> nodes.server(classPath, index)));
      }
      for (int i = 1; i <= size; i++) {
        nodes.running.add(new Node(i, starting.get(i - 1).get()));
      }
      return nodes;
    } catch (ExecutionException e) {
      nodes.close();
      throw new IOException("A node did not start.", e.getCause());
    }
  }

  private Server server(String classPath, int index) throws IOException {
    return Server.start(
        classPath,
        data,
        base,
        flags,
        "--port",
        Integer.toString(port),
        "--nodes",
        Integer.toString(size),
        "--node-index",
        Integer.toString(index));
  }

  /** Returns the running nodes, oldest first. */
  public List<Node> running() {
    return List.copyOf(running);
  }

  /** Kills the node with SIGKILL. */
  public void kill(Node node) throws InterruptedException {
    running.remove(node);
    node.server().kill();
  }

  /** Stops the node gracefully and returns the time that took. */
  public Duration stop(Node node) throws IOException {
    long begun = System.nanoTime();
    node.server().close();
    running.remove(
        node); // Removed last, so that until then callers learn from the node itself that it is
               // leaving.
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  /** Restarts a node that has stopped and returns when it is ready. */
  public Node again(int index) throws IOException {
    Node node = new Node(index, server(Server.OWN, index));
    running.add(node);
    return node;
  }

  private static int freePort(int size) throws IOException {
    for (int tries = 0; tries < 100; tries++) {
      // Even with the offset, the ports stay below 32768, where the ephemeral range starts.
      int port = 20_000 + ThreadLocalRandom.current().nextInt(2_700);
      boolean free = true;
      for (int i = 0; i < size; i++) {
        free &= free(port + i) && free(port + BETWEEN + i);
      }
      if (free) {
        return port;
      }
    }
    throw new IOException("Could not find " + size + " consecutive free ports.");
  }

  private static boolean free(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException taken) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    for (Node node : running()) {
      stop(node);
    }
  }
}
