package io.signalbox.http.rest;

import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.crew.CrewRoutes;
import io.signalbox.http.crew.progress.CrewStreamRoutes;
import io.signalbox.http.llm.ModelRunAuthorizer;
import io.signalbox.http.rest.access.AccessSettingsRoutes;
import io.signalbox.http.rest.access.ApiKeyRoutes;
import io.signalbox.http.rest.access.CurrentCallerRoutes;
import io.signalbox.http.rest.access.PeopleRoutes;
import io.signalbox.http.rest.access.RevocationRoutes;
import io.signalbox.http.rest.access.TeamSaveFilter;
import io.signalbox.http.rest.agent.AgentRoutes;
import io.signalbox.http.rest.agent.AgentSessionRoutes;
import io.signalbox.http.rest.agent.ToolRoutes;
import io.signalbox.http.rest.agent.WaitRoutes;
import io.signalbox.http.rest.apply.ResourceFileRoutes;
import io.signalbox.http.rest.approval.ApprovalLinkRoutes;
import io.signalbox.http.rest.approval.ApprovalRoutes;
import io.signalbox.http.rest.governance.AuditRoutes;
import io.signalbox.http.rest.governance.FreezeRoutes;
import io.signalbox.http.rest.governance.JournalDeletionRoutes;
import io.signalbox.http.rest.governance.PolicyRoutes;
import io.signalbox.http.rest.governance.ValueEraser;
import io.signalbox.http.rest.ops.AffectedRunRoutes;
import io.signalbox.http.rest.ops.ChangeRoutes;
import io.signalbox.http.rest.ops.ClusterRoutes;
import io.signalbox.http.rest.ops.ConnectorRoutes;
import io.signalbox.http.rest.ops.SummaryRoutes;
import io.signalbox.http.rest.owner.OwnerRoutes;
import io.signalbox.http.rest.owner.OwnershipFilter;
import io.signalbox.http.rest.reference.ReferenceChecker;
import io.signalbox.http.rest.reference.ReferenceFilter;
import io.signalbox.http.rest.reference.ReferenceRoutes;
import io.signalbox.http.rest.reference.ReferenceVisibility;
import io.signalbox.http.rest.resource.ResourceRoutes;
import io.signalbox.http.rest.run.ActionRoutes;
import io.signalbox.http.rest.run.BlobRoutes;
import io.signalbox.http.rest.run.ConversationRoutes;
import io.signalbox.http.rest.run.RunControlRoutes;
import io.signalbox.http.rest.run.RunHistoryRoutes;
import io.signalbox.http.rest.run.RunMigrationRoutes;
import io.signalbox.http.rest.run.RunRoutes;
import io.signalbox.http.rest.run.SavedSearchRoutes;
import io.signalbox.http.rest.run.UnknownOutcomeRoutes;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.http.rest.support.RequestTimeouts;
import io.signalbox.http.rest.usage.ThreadRoutes;
import io.signalbox.http.rest.usage.UsageRoutes;
import io.signalbox.http.rest.workflow.DryRunRoutes;
import io.signalbox.http.rest.workflow.EventRoutes;
import io.signalbox.http.rest.workflow.WorkflowRoutes;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ModelContentInliner;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.reference.ExternalResources;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Assembles the routes of the REST API, and gives those of extensions the same filters. */
public record RestEndpoints(
    ActorSystem<?> system,
    InstantSource clock,
    RequestTimeouts timeouts,
    BlobStore blobs,
    SharedAgentServices sharedServices,
    AuditArchive audit,
    ExternalResources externalResources,
    ResourceKindRegistry resourceKinds,
    ChatSessions chats,
    FeedFollower follower,
    ApiParts extensions,
    RunStarter starter,
    ModelRunAuthorizer modelRuns,
    ApprovalDecisionService decisions,
    LongLivedConnectionLimiter streamLimiter) {

  /** Returns all REST endpoints below {@code /v1}. */
  public List<HttpEndpoint> endpoints(ModuleClients modules) {
    var modelContent = new ModelContentInliner(sharedServices.callLog(), modules.blobInliner());
    ReferenceChecker references = referenceChecker(modules);
    Function<ModuleClients, List<HttpEndpoint>> build =
        clients -> featureEndpoints(clients, modelContent);
    var ofReferences = new ReferenceRoutes(references).endpoints();
    List<HttpEndpoint> features =
        Stream.of(build.apply(modules), ofReferences, extensions.routes())
            .flatMap(List::stream)
            .map(new ReferenceFilter(references)::wrap)
            .map(new OwnershipFilter(modules)::wrap)
            .map(modelContent::wrap)
            .toList();
    // The routes of extensions do not use the catalog client whose changes are rolled back.
    List<HttpEndpoint> extensionTrials =
        extensions.routes().stream().flatMap(it -> it.forTrial().stream()).toList();
    ResourceFileRoutes files =
        new ResourceFileRoutes(
            references,
            resourceKinds.kinds(),
            resourceKinds.kindsWithOwnRoutes(),
            features,
            trial ->
                Stream.concat(build.apply(trial).stream(), extensionTrials.stream())
                    .map(new OwnershipFilter(trial)::wrap)
                    .toList());
    return Stream.concat(features.stream(), files.endpoints().stream()).toList();
  }

  private ReferenceChecker referenceChecker(ModuleClients modules) {
    var knowledge = sharedServices.knowledge();
    var visibility = ReferenceVisibility.of(resourceKinds.kinds());
    var linter = sharedServices.policyLinter();
    return new ReferenceChecker(
        modules, knowledge, sharedServices.people(), externalResources, visibility, linter, clock);
  }

  private List<HttpEndpoint> featureEndpoints(
      ModuleClients modules, ModelContentInliner modelContent) {
    SingleTaskRunner taskRunner = new SingleTaskRunner(modules, starter, timeouts.callWait());
    AgentSessionClient sessions = new AgentSessionClient(system, timeouts.askTimeout());

    return Stream.of(
            new CurrentCallerRoutes(
                    modules, referenceChecker(modules), audit, CopyFreeze.of(system))
                .endpoints(),
            new SummaryRoutes(modules, modules.quotas(), clock).endpoints(),
            new UsageRoutes(sharedServices.callLog(), clock).endpoints(),
            new ThreadRoutes(
                    sharedServices.callLog(),
                    extensions.threads().orElse(sharedServices.callLog()::readThread))
                .endpoints(),
            new DryRunRoutes(modules, clock).endpoints(),
            new SavedSearchRoutes(modules).endpoints(),
            new ClusterRoutes(system, timeouts.askTimeout()).endpoints(),
            new AffectedRunRoutes(modules).endpoints(),
            new ConnectorRoutes(system, timeouts.askTimeout()).endpoints(),
            new WorkflowRoutes(modules).endpoints(),
            new RunRoutes(modules, starter, modelRuns, timeouts.maxWait()).endpoints(),
            new UnknownOutcomeRoutes(modules).endpoints(),
            new ChangeRoutes(system, modules, streamLimiter, timeouts.heartbeat()).endpoints(),
            new RunHistoryRoutes(modules, modelContent, timeouts, streamLimiter).endpoints(),
            new BlobRoutes(modules, blobs).endpoints(),
            new RunControlRoutes(modules, audit, sharedServices.actions()).endpoints(),
            new RunMigrationRoutes(modules, modelRuns, clock).endpoints(),
            new EventRoutes(modules, clock).endpoints(),
            new ActionRoutes(modules, sharedServices.actions()).endpoints(),
            new ApprovalRoutes(
                    modules, decisions, sharedServices.actions(), CopyFreeze.of(system), clock)
                .endpoints(),
            new ApprovalLinkRoutes(
                    modules,
                    decisions,
                    modelContent,
                    sharedServices.actions(),
                    CopyFreeze.of(system))
                .endpoints(),
            new ToolRoutes(modules, taskRunner).endpoints(),
            new AgentRoutes(modules, sessions, starter.sessions(), taskRunner, chats).endpoints(),
            new AgentSessionRoutes(modules, sessions, sharedServices.journals(), follower)
                .endpoints(),
            new WaitRoutes(chats).endpoints(),
            new CrewRoutes(modules).endpoints(),
            new OwnerRoutes(modules).endpoints(),
            new ConversationRoutes(
                    modules, sharedServices.conversations(), sharedServices.journals(), follower)
                .endpoints(),
            new CrewStreamRoutes(
                    modules,
                    sharedServices.conversations(),
                    sharedServices.journals(),
                    sessions,
                    follower)
                .endpoints(),
            new ApiKeyRoutes(modules, resourceKinds.permissionKinds()).endpoints(),
            new PeopleRoutes(modules, sharedServices.people()).endpoints(),
            new AccessSettingsRoutes(modules, audit, clock).endpoints(),
            new RevocationRoutes(modules).endpoints(),
            new PolicyRoutes(modules, clock).endpoints(),
            resourceEndpoints(modules),
            new AuditRoutes(modules, audit, extensions.eraser().orElse(ValueEraser.ABSENT), clock)
                .endpoints(),
            new JournalDeletionRoutes(modules, starter.sessions(), audit).endpoints(),
            new FreezeRoutes(modules, CopyFreeze.of(system), clock).endpoints())
        .flatMap(List::stream)
        .toList();
  }

  private List<HttpEndpoint> resourceEndpoints(ModuleClients modules) {
    return resourceKinds.kinds().stream()
        .flatMap(kind -> new ResourceRoutes<>(kind, modules).endpoints().stream())
        .map(new TeamSaveFilter(modules, sharedServices.people())::wrap)
        .toList();
  }
}
