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

/** Several nodes of one cluster on this machine, each a process; the oldest comes first. */
public final class Nodes implements AutoCloseable {
  private static final int BETWEEN = 10_000; // from a node's HTTP port to that for other nodes

  private final Path data;
  private final Postgres.Base base;
  private final List<String> flags;
  private final int port;
  private final int size;
  private final List<Node> running = new CopyOnWriteArrayList<>();

  /** One of them, by its number from 1. */
  public record Node(int index, Server server) {}

  private Nodes(Path data, Postgres.Base base, List<String> flags, int port, int size) {
    this.data = data;
    this.base = base;
    this.flags = flags;
    this.port = port;
    this.size = size;
  }

  /** Starts so many nodes, and returns once all are ready. */
  public static Nodes start(Path data, Postgres.Base base, List<String> flags, int size)
      throws IOException, InterruptedException {
    return start(data, base, flags, Server.OWN, size);
  }

  /**
   * The same as another build.
   *
   * @param classPath of the build that they begin as; those started later are of this one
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
      throw new IOException("a node did not start", e.getCause());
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

  /** Those that run, the oldest first. */
  public List<Node> running() {
    return List.copyOf(running);
  }

  /** SIGKILL. */
  public void kill(Node node) throws InterruptedException {
    running.remove(node);
    node.server().kill();
  }

  /** An orderly stop; answers how long it took. */
  public Duration stop(Node node) throws IOException {
    long begun = System.nanoTime();
    node.server().close();
    running.remove(node); // until then callers learn from itself that it leaves
    return Duration.ofNanos(System.nanoTime() - begun);
  }

  /** Starts a node that had ended, and returns once it is ready. */
  public Node again(int index) throws IOException {
    Node node = new Node(index, server(Server.OWN, index));
    running.add(node);
    return node;
  }

  private static int freePort(int size) throws IOException {
    for (int tries = 0; tries < 100; tries++) {
      // with BETWEEN still below 32 768, from where outgoing connections take theirs
      int port = 20_000 + ThreadLocalRandom.current().nextInt(2_700);
      boolean free = true;
      for (int i = 0; i < size; i++) {
        free &= free(port + i) && free(port + BETWEEN + i);
      }
      if (free) {
        return port;
      }
    }
    throw new IOException("no free ports in a row");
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
