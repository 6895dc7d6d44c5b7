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
public final class BenchCluster implements AutoCloseable {
  // The offset from a node's HTTP port to its cluster port.
  private static final int CLUSTER_PORT_OFFSET = 10_000;

  private final Path data;
  private final BenchPostgres.DatabaseHandle database;
  private final List<String> flags;
  private final int port;
  private final int size;
  private final List<Node> running = new CopyOnWriteArrayList<>();

  /** A node and its index, counted from 1. */
  public record Node(int index, GatewayProcess startServer) {}

  private BenchCluster(
      Path data, BenchPostgres.DatabaseHandle database, List<String> flags, int port, int size) {
    this.data = data;
    this.database = database;
    this.flags = flags;
    this.port = port;
    this.size = size;
  }

  /** Starts the given number of nodes and returns when all are ready. */
  public static BenchCluster start(
      Path data, BenchPostgres.DatabaseHandle database, List<String> flags, int size)
      throws IOException, InterruptedException {
    return start(data, database, flags, GatewayProcess.CURRENT_CLASS_PATH, size);
  }

  /**
   * Starts the nodes from another build.
   *
   * @param classPath the class path of the initial nodes; restarted nodes use this build
   */
  public static BenchCluster start(
      Path data,
      BenchPostgres.DatabaseHandle database,
      List<String> flags,
      String classPath,
      int size)
      throws IOException, InterruptedException {
    BenchCluster cluster = new BenchCluster(data, database, flags, findFreePorts(size), size);
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<GatewayProcess>> starting = new ArrayList<>();
      for (int i = 1; i <= size; i++) {
        int index = i;
        starting.add(threads.submit(() -> cluster.startServer(classPath, index)));
      }
      for (int i = 1; i <= size; i++) {
        cluster.running.add(new Node(i, starting.get(i - 1).get()));
      }
      return cluster;
    } catch (ExecutionException e) {
      cluster.close();
      throw new IOException("A node did not start.", e.getCause());
    }
  }

  private GatewayProcess startServer(String classPath, int index) throws IOException {
    return GatewayProcess.start(
        classPath,
        data,
        database,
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
    node.startServer().kill();
  }

  /** Stops the node gracefully and returns the time that took. */
  public Duration stop(Node node) throws IOException {
    long startNanos = System.nanoTime();
    node.startServer().close();
    // Removed last, so that until then callers learn from the node itself that it is leaving.
    running.remove(node);
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Restarts a node that has stopped and returns when it is ready. */
  public Node restart(int index) throws IOException {
    Node node = new Node(index, startServer(GatewayProcess.CURRENT_CLASS_PATH, index));
    running.add(node);
    return node;
  }

  /** Returns the first of consecutive free HTTP ports whose cluster ports are also free. */
  public static int findFreePorts(int size) throws IOException {
    for (int tries = 0; tries < 100; tries++) {
      // Even with the offset, the ports stay below 32768, where the ephemeral range starts.
      int port = 20_000 + ThreadLocalRandom.current().nextInt(2_700);
      boolean free = true;
      for (int i = 0; i < size; i++) {
        free &= isFree(port + i) && isFree(port + CLUSTER_PORT_OFFSET + i);
      }
      if (free) {
        return port;
      }
    }
    throw new IOException("Could not find " + size + " consecutive free ports.");
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException inUse) {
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
