package io.signalbox.http.mcp;

import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.mcp.McpDirectRequest;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Assembles the MCP server from its parts.
 *
 * @param host the address that the gateway listens on
 * @param timeout how long a session may take to respond
 * @param callTimeout how long to wait for a call before reporting it as still running
 * @param federated sends requests to the federated servers that provide prompts and resources
 * @param unconfiguredTools by tenant, the built-in tools whose service has no credentials
 */
public record McpEndpoints(
    ActorSystem<?> system,
    String host,
    McpHttpSettings settings,
    Duration timeout,
    Duration callTimeout,
    Duration heartbeat,
    McpDirectRequest.Sender federated,
    Function<String, Set<String>> unconfiguredTools) {

  /** Returns the endpoints of {@code /mcp}, its metadata, and the MCP endpoint of jobs. */
  public List<HttpEndpoint> endpoints(
      ModuleClients modules,
      RunStarter starter,
      JobService jobs,
      ApprovalDecisionService decisions,
      LongLivedConnectionLimiter streamLimiter,
      Function<HttpRequest, String> publicUrl) {
    McpServerSessions sessions = new McpServerSessions(system, settings, timeout, heartbeat);
    McpCatalog catalog = catalog(modules);
    McpApprovalElicitor approvals = new McpApprovalElicitor(modules, decisions);
    var consents =
        new McpConsentElicitor(modules.runs(), sessions, publicUrl, ConcurrentHashMap.newKeySet());
    McpServerResponses serverResponses = new McpServerResponses(modules, catalog);
    McpTasks tasks = new McpTasks(modules, catalog, approvals, consents, serverResponses);
    McpMethodHandler methods = new McpMethodHandler(federated, sessions, catalog);
    McpCallHandler calls =
        new McpCallHandler(
            settings,
            callTimeout,
            modules.runs(),
            starter,
            sessions,
            catalog,
            approvals,
            consents,
            tasks,
            serverResponses,
            jobs.services().actions(),
            jobs.connections());
    McpOriginPolicy origins = new McpOriginPolicy(host, settings);
    var routes = new McpRoutes(origins, sessions, methods, calls, tasks, streamLimiter, catalog);
    var ofJobs =
        new JobToolEndpoint(
            origins, jobTools(jobs), jobs, streamLimiter, new ConcurrentHashMap<>());
    return Stream.concat(routes.endpoints().stream(), ofJobs.endpoints().stream()).toList();
  }

  /** Returns the service behind the MCP endpoint of jobs. */
  public JobToolService jobTools(JobService jobs) {
    return new JobToolService(catalog(jobs.modules()), jobs);
  }

  private McpCatalog catalog(ModuleClients modules) {
    return new McpCatalog(
        modules, accountOffers(modules), unconfiguredTools, RefusalQueue.of(system));
  }

  /** Returns the service that asks servers for the items of personal accounts. */
  public McpAccountOffers accountOffers(ModuleClients modules) {
    return new McpAccountOffers(federated, modules);
  }
}
