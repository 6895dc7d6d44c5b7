package io.signalbox.http.rest;

import io.signalbox.http.admission.Lasting;
import io.signalbox.http.crew.CrewRoutes;
import io.signalbox.http.hooks.HookRoutes;
import io.signalbox.http.hooks.HookSettings;
import io.signalbox.http.runs.Decisions;
import io.signalbox.http.runs.OneTask;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Sessions;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.audit.Archive;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.guard.DetectorCatalog;
import io.signalbox.protocol.tool.ToolHealth;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** Assembles the routes of the REST API. */
public record RestFront(
    ActorSystem<?> system,
    InstantSource clock,
    RequestTimeouts waits,
    Map<String, HookSettings> hooks,
    Blobs blobs,
    Commons commons,
    Archive audit,
    ToolHealth.Board tools,
    DetectorCatalog detectors) {

  public RestFront {
    hooks = Map.copyOf(hooks);
  }

  /** Returns all REST endpoints below {@code /v1}. */
  public List<Endpoint> endpoints(
      Rooms rooms, Starter starter, Decisions decisions, Lasting lasting) {
    OneTask oneTask = new OneTask(rooms, starter, waits.call());
    Sessions sessions = new Sessions(system, waits.patience());
    SlackDecisions slack = new SlackDecisions(rooms, decisions);
    Quotas quotas = new Quotas(system, waits.patience());
    HistoryStream stream = new HistoryStream(system, rooms, waits);
    Following following = new Following(system, lasting, waits);
    return Stream.of(
            new MeRoutes().endpoints(),
            new SummaryRoutes(rooms, quotas, clock).endpoints(),
            new RehearsalRoutes(rooms, clock).endpoints(),
            new SearchRoutes(rooms).endpoints(),
            new ExpressionRoutes(rooms, clock).endpoints(),
            new ClusterRoutes(system, waits.patience()).endpoints(),
            new ConnectorRoutes(system, waits.patience()).endpoints(),
            new WorkflowRoutes(rooms).endpoints(),
            new RunRoutes(rooms, starter, waits.limit()).endpoints(),
            new DiagnosisRoutes(rooms, clock).endpoints(),
            new ChangeRoutes(system, rooms, lasting, waits.heartbeat()).endpoints(),
            new HistoryRoutes(rooms, stream, lasting).endpoints(),
            new BlobRoutes(blobs).endpoints(),
            new ControlRoutes(rooms, audit).endpoints(),
            new MoveRoutes(rooms, clock).endpoints(),
            new EventRoutes(rooms, clock).endpoints(),
            new DeadLetterRoutes(rooms).endpoints(),
            new HookRoutes(hooks, rooms.events(), clock, slack::take).endpoints(),
            new ApprovalRoutes(rooms, decisions, clock).endpoints(),
            new GrantRoutes(rooms, clock).endpoints(),
            new ChannelRoutes(rooms).endpoints(),
            new LinkRoutes(rooms, decisions).endpoints(),
            new ScheduleRoutes(rooms).endpoints(),
            new ToolRoutes(rooms, oneTask, tools).endpoints(),
            new GuardrailRoutes(rooms, detectors).endpoints(),
            new AgentRoutes(rooms, sessions, oneTask).endpoints(),
            new AgentSessionRoutes(
                    new Named(rooms, "agent"), sessions, commons.journals(), following)
                .endpoints(),
            new CrewRoutes(rooms).endpoints(),
            new ConversationRoutes(rooms, commons.conversations(), following).endpoints(),
            new MemoryRoutes(commons.memories(), clock).endpoints(),
            new KnowledgeRoutes(commons.knowledge()).endpoints(),
            new KeyRoutes(rooms).endpoints(),
            new RevocationRoutes(rooms).endpoints(),
            new McpServerRoutes(rooms).endpoints(),
            new RoleRoutes(rooms).endpoints(),
            new PolicyRoutes(rooms, clock).endpoints(),
            new TaintRuleRoutes(rooms).endpoints(),
            new ModelRouteRoutes(rooms).endpoints(),
            new AuditRoutes(audit, clock).endpoints(),
            new BudgetRoutes(rooms, quotas).endpoints(),
            new FreezeRoutes(rooms, clock).endpoints())
        .flatMap(List::stream)
        .toList();
  }
}
