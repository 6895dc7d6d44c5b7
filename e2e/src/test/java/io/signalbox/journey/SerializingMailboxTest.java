package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Sent;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.junit.jupiter.api.Test;

class SerializingMailboxTest {
  record SmallRequest(ActorRef<Object> replyTo) implements Sent {}

  record LargeReply(String text) implements Sent {}

  record Unreadable(Comparable<String> value) implements Sent {}

  record Unmarked() {}

  @Test
  void findsExactlyTheMessagesAndRepliesThatCouldNotTravel() {
    ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(SerializingMailbox.SETTINGS));
    try {
      // A node of an earlier test may have reported a fault after that test had ended.
      var _ = SerializingMailbox.takeFaults();
      var probe = kit.<Object>createTestProbe();
      var _ =
          AskPattern.<Object, Object>ask(
              probe.ref(), SmallRequest::new, Duration.ofMinutes(1), kit.scheduler());
      SmallRequest request = probe.expectMessageClass(SmallRequest.class, Eventually.TIMEOUT);
      probe.ref().tell(new Unmarked());
      assertThat(SerializingMailbox.takeFaults()).isEmpty();

      request.replyTo().tell(new LargeReply("x".repeat(300_000)));
      probe.ref().tell(new Unreadable("x"));
      probe.ref().tell(new ShardingEnvelope<>("entity", new Unmarked()));
      assertThat(SerializingMailbox.takeFaults())
          .containsOnlyKeys(
              LargeReply.class.getName(), Unreadable.class.getName(), Unmarked.class.getName());
    } finally {
      kit.shutdownTestKit();
    }
  }
}
