package io.signalbox.http;

import io.signalbox.http.core.ModuleClient;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.http.rest.ops.UnsafeState;
import io.signalbox.http.runs.BlobInliner;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.QuotaQueryClient;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.SignOnServices;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.GatewayRetention;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.calllog.DirectModelCalls;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.cluster.ClusterUpgrade;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.notify.ApprovalLinkService;
import io.signalbox.protocol.notify.SlackResponder;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.reference.ExternalResources;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.support.concurrent.CpuScheduler;
import io.signalbox.protocol.view.Views;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The services that the HTTP module needs from other modules. Runs and sessions are located through
 * sharding instead.
 *
 * @param mcp sends requests to federated Model Context Protocol servers
 * @param links the service for approval links
 * @param blobs the store for large values
 * @param missingCredentials by tenant, how to configure each built-in tool that cannot work yet
 * @param resourceKinds the kinds of tenant resources to serve
 * @param extensions creates the routes and services of all extensions
 * @param models the models of the configured providers
 * @param externalResources the providers, secrets and roles that exist outside the catalog
 * @param journalLatency supplies the current latency of journal writes, also from memory
 * @param areViewsBehind tells from memory whether new runs must be slowed down
 * @param unsafeStates the unsafe states of this node's settings and runtime
 */
public record HttpDependencies(
    Catalog catalog,
    ActorRef<EventCommand> events,
    Views views,
    AccessServices access,
    McpDirectRequest.Sender mcp,
    ApprovalLinkService links,
    SlackResponder slack,
    AuditArchive audit,
    BlobStore blobs,
    SharedAgentServices sharedServices,
    SignOnServices signOn,
    Function<String, Map<String, String>> missingCredentials,
    ResourceKindRegistry resourceKinds,
    ConnectionDirectory connections,
    Function<RouteContext, ApiParts> extensions,
    ModelDirectory models,
    DirectModelCalls directCalls,
    ClusterUpgrade upgrade,
    GatewayRetention retention,
    ExternalResources externalResources,
    Supplier<Duration> journalLatency,
    BooleanSupplier areViewsBehind,
    Supplier<List<UnsafeState>> unsafeStates) {
  /** Creates clients for the other modules that use the configured request timeout. */
  ModuleClients moduleClients(ActorSystem<?> system, HttpSettings settings) {
    ClientPolicy policy = new ClientPolicy(settings.askTimeout(), ProblemMapper::toProblem);
    return new ModuleClients(
        catalog.withPolicy(policy),
        new ModuleClient<>(
            events,
            reply ->
                reply instanceof EventCommand.Reply.Refused(Refusal reason)
                    ? Optional.of(reason)
                    : Optional.empty(),
            settings.askTimeout(),
            system.scheduler()),
        views.withPolicy(policy),
        access,
        links,
        new RunEntityClient(system, blobs(), settings.askTimeout()),
        new QuotaQueryClient(system, settings.askTimeout()),
        new BlobInliner(
            blobs(), settings.maxInlineBytes(), CpuScheduler.of(system.classicSystem())));
  }
}
