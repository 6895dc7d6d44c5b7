package io.signalbox.http.mcp;

import io.signalbox.http.admission.Lasting;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.runs.Decisions;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.mcp.McpOrder;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles the MCP server from its parts.
 *
 * @param host the address that the gateway listens on
 * @param patience how long a session may take to respond
 * @param callPatience how long to wait for a call before reporting it as still running
 * @param federated sends requests to the federated servers that provide prompts and resources
 */
public record McpFront(
    ActorSystem<?> system,
    String host,
    McpHttpSettings settings,
    Duration patience,
    Duration callPatience,
    Duration heartbeat,
    ActorRef<McpOrder> federated) {

  /** Returns the endpoints of {@code /mcp}, its metadata, and the MCP endpoint of jobs. */
  public List<Endpoint> endpoints(
      Rooms rooms, Starter starter, Decisions decisions, Lasting lasting) {
    McpSessions sessions = new McpSessions(system, settings, patience, heartbeat);
    McpCatalog offers = new McpCatalog(rooms);
    McpApprovals asking = new McpApprovals(rooms, decisions);
    McpTasks tasks = new McpTasks(rooms, asking);
    McpMethods methods = new McpMethods(system, federated, sessions, offers);
    McpCalls calls =
        new McpCalls(
            system, settings, callPatience, rooms, starter, sessions, offers, asking, tasks);
    McpStateless stateless =
        new McpStateless(
            sessions, methods, calls, offers, new StatelessTasks(rooms, tasks, asking));
    return Stream.concat(
            new McpRoutes(
                    host, settings, sessions, methods, calls, tasks, lasting, stateless, offers)
                .endpoints().stream(),
            new JobTools(new McpDoors(host, settings), offers, new Jobs(rooms, starter), lasting)
                .endpoints().stream())
        .toList();
  }
}
