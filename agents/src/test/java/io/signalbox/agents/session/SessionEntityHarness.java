package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.SESSION;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.InMemoryBlobStore;
import io.signalbox.agents.TestGuardrails;
import io.signalbox.agents.UnavailableAgentServices;
import io.signalbox.agents.model.call.ModelCallServices;
import io.signalbox.agents.model.call.TokenEstimateSettings;
import io.signalbox.agents.model.provider.AgentResults;
import io.signalbox.agents.model.provider.ModelClient;
import io.signalbox.agents.model.provider.ModelDispatcher;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.ModelsSettings;
import io.signalbox.agents.tool.egress.EgressSettings;
import io.signalbox.agents.tool.secrets.TestSecrets;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding.ShardCommand;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;

/** Runs a session entity with test probes in place of its run and its shard. */
final class SessionEntityHarness implements AutoCloseable {
  static final SessionSettings SETTINGS =
      new SessionSettings(
          100,
          Duration.ofMinutes(1),
          Duration.ofSeconds(20),
          2,
          Duration.ofMillis(1),
          Duration.ofSeconds(1));

  final ActorTestKit kit;
  final TestProbe<RunCommand> run;
  final TestProbe<ShardCommand> shard;

  private final ModelCallServices modelCalls =
      new ModelCallServices(
          TestGuardrails.pipeline(ModelCallRules.NONE, Map.of(), _ -> {}),
          new TokenEstimateSettings(2, 8, 0, 0),
          UnavailableAgentServices.ONE.replays(),
          Duration.ofSeconds(20));

  /** What the model was asked. */
  final BlockingQueue<ModelRequest> asked = new LinkedBlockingQueue<>();

  SessionEntityHarness() {
    this(EventSourcedBehaviorTestKit.config());
  }

  SessionEntityHarness(Config persistence) {
    kit = ActorTestKit.create(persistence.withFallback(ConfigFactory.load()));
    run = kit.createTestProbe(RunCommand.class);
    shard = kit.createTestProbe(ShardCommand.class);
  }

  EventSourcedBehaviorTestKit<SessionCommand, JournalRow<SessionEventBatch>, SessionState> session(
      ModelClient model, SessionSettings settings) {
    ModelClient watched =
        request -> {
          asked.add(request);
          return model.generate(request);
        };
    return EventSourcedBehaviorTestKit.create(kit.system(), entity(watched, settings));
  }

  /** With the models of the standard configuration. */
  EventSourcedBehaviorTestKit<SessionCommand, JournalRow<SessionEventBatch>, SessionState>
      session() {
    var settings = ModelsSettings.from(ConfigFactory.load().getConfig("signalbox.agents.models"));
    ModelDispatcher models =
        ModelDispatcher.of(
            settings,
            new EgressSettings(List.of("*"), List.of(), false, Set.of()),
            TestSecrets.upstreams(TestSecrets.none()));
    return session(it -> AgentResults.toAnswer(models.generate(it)), SETTINGS);
  }

  Behavior<SessionCommand> entity(ModelClient model, SessionSettings settings) {
    return entity(model, settings, UnavailableAgentServices.ONE);
  }

  Behavior<SessionCommand> entity(
      ModelClient model, SessionSettings settings, SharedAgentServices services) {
    return SessionEntity.create(
        SESSION,
        new SessionDependencies(
            settings,
            it -> AgentResults.ofBuiltIn("test", model.generate(it)),
            modelCalls,
            (_, command) -> run.getRef().tell(command),
            TestGuardrails.standard(),
            new InMemoryBlobStore(),
            services,
            new SessionReplayCache(),
            32 << 20),
        shard.getRef());
  }

  /** What the run was told last. */
  Outcome outcome() {
    return run.expectMessageClass(RunCommand.Performed.class).outcome();
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
  }
}
