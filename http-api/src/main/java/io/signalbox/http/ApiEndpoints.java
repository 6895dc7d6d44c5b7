package io.signalbox.http;

import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.browser.BrowserTokenRoutes;
import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.chat.SessionFeed;
import io.signalbox.http.core.ClientConnections;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.hooks.HookKind;
import io.signalbox.http.hooks.SlackInbox;
import io.signalbox.http.hooks.WebhookDirectory;
import io.signalbox.http.hooks.WebhookPublisher;
import io.signalbox.http.hooks.WebhookRoutes;
import io.signalbox.http.jobs.JobReplayer;
import io.signalbox.http.jobs.JobRoutes;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.jobs.TaskRoutes;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.llm.ModelRunAuthorizer;
import io.signalbox.http.mcp.McpEndpoints;
import io.signalbox.http.mcp.McpOriginPolicy;
import io.signalbox.http.oauth.AuthorizationServerRoutes;
import io.signalbox.http.oauth.ClientConsentRoutes;
import io.signalbox.http.oauth.McpResourceMetadata;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.http.rest.RestEndpoints;
import io.signalbox.http.rest.access.PersonalKeyRoutes;
import io.signalbox.http.rest.access.TerminalLoginRoutes;
import io.signalbox.http.rest.account.ConnectionLoanRoutes;
import io.signalbox.http.rest.account.UserConnectionRoutes;
import io.signalbox.http.rest.approval.SlackDecisionHandler;
import io.signalbox.http.rest.ops.DatabaseRoutes;
import io.signalbox.http.rest.ops.UnsafeStateRoutes;
import io.signalbox.http.rest.ops.UpgradeRoutes;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.http.rest.support.RequestTimeouts;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.ClientDocumentSource;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.freeze.CopyFreeze;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Assembles all endpoints that the server exposes. A test compares them with the OpenAPI document.
 */
final class ApiEndpoints {
  static List<HttpEndpoint> endpoints(
      ActorSystem<?> system,
      HttpSettings settings,
      HttpDependencies dependencies,
      InstantSource clock) {
    ModuleClients modules = dependencies.moduleClients(system, settings);
    var streamLimiter = new LongLivedConnectionLimiter(settings.maxLongLivedConnections());
    SharedAgentServices shared = dependencies.sharedServices();
    SessionLocator sessions = new SessionLocator(shared.journals());
    var starter = new RunStarter(modules, clock, streamLimiter, dependencies.models(), sessions);
    ApprovalDecisionService decisions = new ApprovalDecisionService(modules, AuditTrail.of(system));
    McpEndpoints mcp =
        new McpEndpoints(
            system,
            settings.host(),
            settings.mcp(),
            settings.askTimeout(),
            settings.callTimeout(),
            settings.heartbeat(),
            dependencies.mcp(),
            dependencies.missingCredentials().andThen(Map::keySet));
    JobService jobs = new JobService(modules, starter, ClientConnections.of(system), shared);
    ModelRequestService models =
        new ModelRequestService(
            system,
            jobs,
            streamLimiter,
            dependencies.models(),
            shared.threads(),
            dependencies.directCalls(),
            clock);
    RequestTimeouts timeouts =
        new RequestTimeouts(
            settings.askTimeout(),
            settings.waitLimit(),
            settings.callTimeout(),
            settings.heartbeat(),
            settings.minPollInterval(),
            settings.maxPollInterval());
    var feeds = new SessionFeed.Sources(modules, modules.runs().sessions(), shared.journals());
    ChatSessions chats = new ChatSessions(feeds, starter, streamLimiter, timeouts.callWait());
    FeedFollower follower = new FeedFollower(system, streamLimiter, timeouts);
    ConsoleSessionCookie cookie = new ConsoleSessionCookie(settings.publicUrl());
    McpOriginPolicy origins = new McpOriginPolicy(settings.host(), settings.mcp());
    RouteContext context =
        new RouteContext(
            jobs,
            models,
            mcp.jobTools(jobs),
            chats,
            follower,
            call -> cookie.publicUrl(call.request()),
            call -> origins.resourceUrl(call.request()),
            new RequestAuthenticator(modules.access().authenticator())::hasAccess,
            clock);
    ApiParts extensions = dependencies.extensions().apply(context);
    ModelRunAuthorizer modelRuns =
        new ModelRunAuthorizer(dependencies.models(), shared.threads(), dependencies.blobs());
    var hooks =
        new WebhookDirectory(
            settings.hooks(),
            modules.catalog(),
            dependencies.connections(),
            RefusalQueue.of(system),
            modules.events());
    var kinds = dependencies.resourceKinds().with(new HookKind(hooks));
    RestEndpoints rest =
        new RestEndpoints(
            system,
            clock,
            timeouts,
            dependencies.blobs(),
            shared,
            dependencies.audit(),
            dependencies.externalResources(),
            kinds.withPermissionsOf(extensions.routes()),
            chats,
            follower,
            extensions,
            starter,
            modelRuns,
            decisions,
            streamLimiter);

    SlackInbox slack = slackInbox(system, modules, dependencies, clock);
    var personalKeys = new PersonalKeyRoutes(modules, RequestAuthenticator::credentialOf);
    AuditTrail audit = AuditTrail.of(system);
    var logins = dependencies.signOn().logins();
    var offers = mcp.accountOffers(modules);
    return Stream.of(
            rest.endpoints(modules),
            mcp.endpoints(modules, starter, jobs, decisions, streamLimiter, cookie::publicUrl),
            new JobRoutes(jobs, extensions.replayer().orElse(JobReplayer.ABSENT)).endpoints(),
            new TaskRoutes(jobs).endpoints(),
            new WebhookRoutes(hooks, slack.publisher(), clock, slack).endpoints(),
            models.endpoints(),
            new DatabaseRoutes(dependencies.retention()).endpoints(),
            new UpgradeRoutes(dependencies.upgrade(), audit).endpoints(),
            new UnsafeStateRoutes(
                    modules, shared.people(), dependencies.unsafeStates(), CopyFreeze.of(system))
                .endpoints(),
            personalKeys.endpoints(),
            new BrowserTokenRoutes(modules, audit, RequestAuthenticator::credentialOf).endpoints(),
            new ConnectionLoanRoutes(modules, shared.connections(), clock).endpoints(),
            new UserConnectionRoutes(
                    modules, shared.connections(), offers::review, cookie::publicUrl)
                .endpoints(),
            new TerminalLoginRoutes(logins, personalKeys, cookie::publicUrl, clock).endpoints(),
            signInEndpoints(settings, dependencies, cookie))
        .flatMap(List::stream)
        .toList();
  }

  static SlackInbox slackInbox(
      ActorSystem<?> system,
      ModuleClients modules,
      HttpDependencies dependencies,
      InstantSource clock) {
    var decisions = new ApprovalDecisionService(modules, AuditTrail.of(system));
    SlackDecisionHandler buttons =
        new SlackDecisionHandler(modules, decisions, dependencies.sharedServices().people());
    var publisher = new WebhookPublisher(modules.events());
    return new SlackInbox(publisher, buttons::handle, dependencies.slack(), clock);
  }

  private static List<HttpEndpoint> signInEndpoints(
      HttpSettings settings, HttpDependencies dependencies, ConsoleSessionCookie cookie) {
    AccessServices access = dependencies.access();
    ClientDocumentSource documents = dependencies.signOn().clientDocuments();
    McpResourceMetadata resources = resourceMetadata(settings, access);
    ConsoleSessionRoutes sessions = new ConsoleSessionRoutes(access.signIn(), cookie);
    return Stream.of(
            sessions.endpoints(),
            resources.endpoints(),
            new AuthorizationServerRoutes(resources, access.clients()).endpoints(),
            new ClientConsentRoutes(resources, access.clients(), documents, sessions).endpoints())
        .flatMap(List::stream)
        .toList();
  }

  static McpResourceMetadata resourceMetadata(HttpSettings settings, AccessServices access) {
    var origins = new McpOriginPolicy(settings.host(), settings.mcp());
    return new McpResourceMetadata(
        origins, access.signIn(), new ConsoleSessionCookie(settings.publicUrl())::publicUrl);
  }
}
