package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.mcp.McpOrder;
import io.signalbox.protocol.mcp.McpOrder.Answer;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Sends MCP requests that do not belong to a run, each on a virtual thread, up to a concurrency
 * limit.
 */
public final class McpDesk {
  private static final int MOST = 256;
  private static final int UNAVAILABLE = -32603;

  private final McpServers servers;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Semaphore free = new Semaphore(MOST);

  private McpDesk(McpServers servers) {
    this.servers = servers;
  }

  /** Creates the actor. It uses the given connections and closes them when it stops. */
  public static Behavior<McpOrder> create(McpServers servers) {
    return Behaviors.setup(
        _ -> {
          McpDesk desk = new McpDesk(servers);
          return Behaviors.receive(McpOrder.class)
              .onAnyMessage(
                  order -> {
                    desk.take(order);
                    return Behaviors.same();
                  })
              .onSignal(
                  PostStop.class,
                  _ -> {
                    desk.threads.shutdownNow();
                    Thread.startVirtualThread(servers::close);
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private void take(McpOrder order) {
    if (!free.tryAcquire()) {
      order
          .replyTo()
          .tell(
              new Answer.No(
                  UNAVAILABLE, "This node has too many MCP requests in flight. Retry later."));
      return;
    }
    threads.execute(
        () -> {
          try {
            order.replyTo().tell(answer(order));
          } finally {
            free.release();
          }
        });
  }

  private Answer answer(McpOrder order) {
    Link link =
        new Link(order.tenant(), order.server().name(), order.server().reach(), order.session());
    try {
      McpConnection connection = servers.get(link);
      try {
        JsonNode result = connection.request(order.method(), order.params(), order.patience());
        return new Answer.Result(servers.veil().hide(result));
      } catch (RuntimeException e) {
        if (!McpFaults.isAnswer(e)) {
          connection.spoil();
        }
        return new Answer.No(
            McpFaults.code(e), servers.tell(McpFaults.calling(link, e, Stake.READ)));
      }
    } catch (Setback e) {
      return new Answer.No(UNAVAILABLE, servers.tell(e));
    }
  }
}
