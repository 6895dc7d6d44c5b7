package io.signalbox.agents;

import io.signalbox.agents.commons.OwnHand;
import io.signalbox.agents.door.ModelHand;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.hands.AtOnce;
import io.signalbox.agents.hands.CheckedDoor;
import io.signalbox.agents.hands.Hands;
import io.signalbox.agents.hands.HandsSettings;
import io.signalbox.agents.hands.RunDoor;
import io.signalbox.agents.hands.a2a.Pushing;
import io.signalbox.agents.hands.connector.ConnectorHand;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.agents.hands.fuse.Fuses;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.mcp.McpDesk;
import io.signalbox.agents.hands.mcp.McpServers;
import io.signalbox.agents.hands.mcp.McpWatch;
import io.signalbox.agents.hands.mcp.SessionDoor;
import io.signalbox.agents.hands.quota.Accounts;
import io.signalbox.agents.hands.quota.CurbsDoor;
import io.signalbox.agents.hands.quota.QuotaDoor;
import io.signalbox.agents.hands.secrets.Vault;
import io.signalbox.agents.hands.web.Authorization;
import io.signalbox.agents.hands.web.Fetch;
import io.signalbox.agents.hands.web.Wire;
import io.signalbox.agents.model.Models;
import io.signalbox.agents.notify.Courier;
import io.signalbox.agents.route.Routing;
import io.signalbox.agents.session.ModelAccounts;
import io.signalbox.agents.session.SessionEntity;
import io.signalbox.agents.session.SessionParts;
import io.signalbox.protocol.Places;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.Role;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.guard.DetectorCatalog;
import io.signalbox.protocol.guard.Pseudonyms;
import io.signalbox.protocol.mcp.McpOrder;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.notify.Errand;
import io.signalbox.protocol.run.Expected;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolHealth;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;

/** Starts the agents module: agent sessions and the executors that make outbound calls. */
public final class AgentsRoom {
  /**
   * Restarts with a backoff, because an actor that fails again immediately would otherwise overflow
   * the stack.
   */
  private static final SupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(10), 0.2);

  private AgentsRoom() {}

  /**
   * The services that this module offers to other modules. Sessions are reached through cluster
   * sharding.
   *
   * @param atOnce executes trivial calls on the caller's thread
   * @param expected reserves quota for a call while its event batch is being written
   * @param hands executes all other calls
   * @param builtins the tools that exist without being deployed
   * @param mcp sends read-only requests to MCP servers
   * @param servers this node's connections to MCP servers
   * @param processes the kinds of process that the operator allows workflows to start
   * @param tools the health of each tool on this node
   * @param places the permits held by calls in flight
   * @param secrets tests whether a secret with the given name exists
   */
  public record Doors(
      AtOnce atOnce,
      Expected expected,
      ActorRef<Perform> hands,
      ActorRef<McpOrder> mcp,
      McpServers servers,
      List<ToolDefinition> builtins,
      Set<String> processes,
      ToolHealth.Board tools,
      Places places,
      Predicate<String> secrets,
      DetectorCatalog detectors) {
    public Doors {
      builtins = List.copyOf(builtins);
      processes = Set.copyOf(processes);
    }
  }

  /** Starts the actor that sends notifications to people from this node. */
  public static ActorRef<Errand> courier(ActorSystem<?> system, AgentsSettings settings) {
    InstantSource clock = InstantSource.system();
    return system.systemActorOf(
        Behaviors.supervise(
                Courier.create(
                    settings.courier(),
                    () -> new Wire(settings.hands().web(), settings.hands().egress(), clock),
                    new Vault(settings.hands().secrets(), clock),
                    clock))
            .onFailure(RESTART),
        "signalbox-courier",
        Props.empty());
  }

  /**
   * Starts session sharding and the call dispatcher on this node.
   *
   * @param blobs the store for large values
   * @param curbs the source of the tenant limits that apply to model calls
   * @param pseudonyms provides the pseudonyms that replace masked values
   */
  public static Doors start(
      ActorSystem<?> system,
      AgentsSettings settings,
      Blobs blobs,
      CurbsDoor curbs,
      Pseudonyms pseudonyms,
      Commons commons) {
    Watch watch = Watch.of(settings.guard(), new Egress(settings.hands().egress()), pseudonyms);
    ClusterSharding sharding = ClusterSharding.get(system);
    Models models = Models.of(settings.models(), settings.hands().egress());
    Accounts accounts =
        new Accounts(QuotaDoor.sharded(system), settings.quota(), InstantSource.system());
    ModelAccounts payers =
        new ModelAccounts(
            curbs,
            accounts,
            settings.models().prices(),
            settings.estimate(),
            settings.sessions().modelTimeout(),
            new Routing(InstantSource.system()),
            InstantSource.system());
    RunDoor runs = CheckedDoor.before(RunDoor.sharded(system), blobs);
    SessionParts parts =
        new SessionParts(settings.sessions(), models, payers, runs, watch, blobs, commons);
    sharding.init(
        Entity.of(
                SessionCommand.KEY,
                entity ->
                    SessionEntity.create(
                        SessionId.parse(entity.getEntityId()), parts, entity.getShard()))
            // Sessions passivate themselves, because only they know whether a model call is in
            // flight.
            .withSettings(ClusterShardingSettings.create(system).withNoPassivationStrategy())
            .withRole(Role.AGENTS.text()));
    McpServers servers = servers(settings.hands(), SessionDoor.sharded(system));
    ActorRef<McpOrder> mcp =
        system.systemActorOf(McpDesk.create(servers), "signalbox-mcp", Props.empty());
    AtOnce atOnce = new AtOnce();
    Vault secrets = new Vault(settings.hands().secrets(), InstantSource.system());
    Places places = new Places(settings.hands().maxInFlight());
    Fuses fuses = new Fuses(settings.hands().fuse(), system.classicSystem().scheduler());
    ActorRef<Perform> hands =
        system.systemActorOf(
            Behaviors.supervise(
                    Hands.create(
                        settings.hands(),
                        servers,
                        either(new OwnHand(commons), new ConnectorHand(system, blobs)),
                        new ModelHand(models, payers, watch, runs)::carryOut,
                        runs,
                        accounts,
                        watch,
                        fuses,
                        atOnce,
                        places))
                .onFailure(RESTART),
            "signalbox-hands",
            Props.empty());
    return new Doors(
        atOnce,
        accounts,
        hands,
        mcp,
        servers,
        Hands.builtins(settings.hands()),
        settings.hands().processes().kinds(),
        fuses,
        places,
        secrets::has,
        watch.detectors());
  }

  /** Starts monitoring the MCP servers in the catalog. The monitor runs on one node. */
  public static void watch(
      ActorSystem<?> system,
      AgentsSettings settings,
      McpServers servers,
      ActorRef<CatalogCommand> catalog) {
    McpWatch.start(system, settings.hands().mcp(), servers, catalog);
  }

  private static McpServers servers(HandsSettings hands, SessionDoor sessions) {
    return McpServers.open(
        hands.mcp(), hands.secrets(), hands.tokens(), hands.web(), hands.egress(), sessions);
  }

  private static Hand either(Hand own, Hand connector) {
    return new Hand() {
      @Override
      public Outcome send(Perform order) throws Setback {
        return (order.tool().filter(OwnTools::is).isPresent() ? own : connector).send(order);
      }

      @Override
      public Outcome probe(Perform order) throws Setback {
        return connector.probe(order);
      }
    };
  }

  /**
   * Returns a function that downloads documents, subject to the egress rules. The function blocks
   * and throws {@link Refusing} on failure.
   */
  public static Function<URI, byte[]> fetcher(AgentsSettings settings) {
    return address -> {
      try (Wire wire =
          new Wire(settings.hands().web(), settings.hands().egress(), InstantSource.system())) {
        return Fetch.get(
                wire.talk(Duration.ofMinutes(1)).upTo(Knowledge.MOST_BYTES),
                address,
                Authorization.NONE,
                "the document")
            .toArray();
      } catch (Setback e) {
        throw Refusing.invalid(
            e.outcome() instanceof Outcome.Failed no
                ? no.detail()
                : "No response was received for the document.");
      }
    };
  }

  /**
   * Returns a function that sends A2A push notifications, subject to the egress rules. The function
   * blocks and returns whether the receiver accepted the notification.
   */
  public static BiPredicate<Pushes.Push, String> pusher(AgentsSettings settings) {
    return (push, state) -> {
      try (Wire wire =
          new Wire(settings.hands().web(), settings.hands().egress(), InstantSource.system())) {
        return Pushing.tell(wire.talk(Duration.ofSeconds(15)), push, state);
      }
    };
  }
}
