package io.signalbox.runtime.run.entity;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.support.cluster.FreshEntityIds;
import io.signalbox.protocol.support.cluster.LocalShards;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests where a run with a new ID starts and when it can skip reading the journal. */
class NewRunsTest {
  private final ActorTestKit kit =
      ActorTestKit.create(ConfigFactory.parseString("pekko.cluster.sharding.number-of-shards=12"));
  private final LocalShards shards = LocalShards.of(kit.system().classicSystem());
  private final FreshEntityIds fresh = FreshEntityIds.of(kit.system().classicSystem());
  private int drawn;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** Neighbours have different shards. */
  private RunId draw() {
    return new RunId("t", "r" + drawn++);
  }

  private ActorRef<Object> shard() {
    return kit.spawn(Behaviors.ignore());
  }

  @Test
  void aNodeWithItsShareOfShardsGeneratesLocalIds() {
    List<ActorRef<Object>> here = List.of(shard(), shard());
    here.forEach(it -> shards.register(draw(), it));
    assertThat(
            IntStream.range(0, 50)
                .mapToObj(_ -> shards.findShard(shards.pickLocalId(this::draw, 3))))
        .allSatisfy(it -> assertThat(it.orElseThrow()).isIn(here));
  }

  @Test
  void aNodeWithFewShardsTakesAnyIdSoThatMoreArePlaced() {
    shards.register(draw(), shard());
    assertThat(shards.pickLocalId(this::draw, 3)).isEqualTo(new RunId("t", "r1"));
  }

  @Test
  void generationStopsIfNoIdIsLocal() {
    shards.register(draw(), shard());
    RunId elsewhere = draw();
    assertThat(shards.pickLocalId(() -> elsewhere, 6)).isEqualTo(elsewhere);
  }

  @Test
  void aShardThatHasLeftIsForgotten() {
    RunId run = draw();
    ActorRef<Object> shard = shard();
    shards.register(run, shard);
    assertThat(shards.findShard(run)).contains(shard);
    kit.stop(shard);
    kit.createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(20),
            () -> {
              assertThat(shards.findShard(run)).isEmpty();
              return run;
            });
  }

  @Test
  void aNewRunSkipsTheJournalQueryOnlyAtItsFirstStart() {
    ActorRef<Object> shard = shard();
    fresh.add("run|t|a", shard);
    fresh.recordStart("run|t|a", shard);
    assertThat(fresh.take("run|t|a")).isTrue();
    fresh.recordStart("run|t|a", shard);
    assertThat(fresh.take("run|t|a")).isFalse();
  }

  @Test
  void aNewRunQueriesTheJournalIfItsShardHasMoved() {
    fresh.add("run|t|a", shard());
    fresh.recordStart("run|t|a", shard());
    assertThat(fresh.take("run|t|a")).isFalse();
  }
}
