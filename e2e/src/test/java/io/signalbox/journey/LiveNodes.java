package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.testing.TestTime;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;

/**
 * The nodes of one gateway in this JVM. Requests go to the youngest, so in a pair the other node
 * hosts the singletons.
 */
final class LiveNodes implements AutoCloseable {
  /** The nodes to start. The property {@code tests.nodes} selects them for ordinary journeys. */
  enum Layout {
    ONE,
    /** Both nodes have all roles, so about half of the messages cross. */
    TWO,
    /** One node hosts only the runs, so all their messages to requests and agents cross. */
    SPLIT;

    static Layout selected() {
      return valueOf(System.getProperty("tests.nodes", "one").toUpperCase(Locale.ROOT));
    }
  }

  private final List<GatewayNode> nodes = new ArrayList<>();

  private LiveNodes() {}

  /** Starts a gateway in this folder. Its last node has not yet become ready. */
  static LiveNodes start(Path data, String database, String settings) throws Exception {
    return start(data, database, settings, ExtensionRegistry.installed());
  }

  static LiveNodes start(Path data, String database, String settings, ExtensionRegistry extensions)
      throws Exception {
    return start(Layout.selected(), data, database, settings, extensions);
  }

  static LiveNodes start(
      Layout layout, Path data, String database, String settings, ExtensionRegistry extensions)
      throws Exception {
    LiveNodes started = new LiveNodes();
    if (layout == Layout.ONE) {
      started.nodes.add(
          LiveGateway.start(data, database, SerializingMailbox.SETTINGS + settings, extensions));
      return started;
    }
    // A pause of this JVM must not look like the failure of a node.
    String shared =
        """
        signalbox.cluster { seeds = ["127.0.0.1:%d"], acceptable-pause = 60s }
        # The nodes stop together, so one may wait in vain for the other's answer.
        pekko.coordinated-shutdown.phases { cluster-exiting.timeout = 1s, cluster-exiting-done.timeout = 1s }
        %s
        signalbox.cluster { port = %d, roles = [%s] }
        """;
    int port = Ports.forThreeNodes();
    String all = "api, runtime, agents";
    boolean split = layout == Layout.SPLIT;
    try {
      // The journey's own ports belong to the node that it calls.
      String older =
          shared.formatted(port, settings, port, split ? "api, runtime" : all)
              + "signalbox.http.connectors.port = "
              + (port + 2);
      started.nodes.add(LiveGateway.startNode(2, data, database, older, extensions));
      if (!split) {
        started.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
      }
      String younger = shared.formatted(port, settings, port + 1, split ? "api, agents" : all);
      started.nodes.add(LiveGateway.startNode(1, data, database, younger, extensions));
      return started;
    } catch (Exception e) {
      started.close();
      throw e;
    }
  }

  /** Returns the node that receives the journey's requests. */
  GatewayNode front() {
    return nodes.getLast();
  }

  URI address() {
    return front().address();
  }

  List<URI> addresses() {
    return nodes.stream().map(GatewayNode::address).toList();
  }

  CompletionStage<Done> ready() {
    return front().ready().thenCompose(_ -> nodes.getFirst().ready());
  }

  @Override
  public void close() {
    // Nodes that leave together have no shards to hand over.
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      nodes.forEach(it -> threads.execute(it::close));
    }
    assertThat(SerializingMailbox.takeFaults())
        .as("Messages that a cluster could not deliver")
        .isEmpty();
  }
}
