package io.signalbox.journey;

import com.typesafe.config.Config;
import io.signalbox.protocol.Sent;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.transport.NodeMessageSerializer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.pattern.PromiseActorRef;
import org.apache.pekko.serialization.Serialization$;
import org.apache.pekko.serialization.SerializationExtension;
import scala.Option;
import scala.concurrent.ExecutionContext;

/**
 * Lets one node find the messages that a cluster could not deliver. It encodes and decodes all
 * messages to entities, all {@link Sent} messages to other actors, and the replies to both.
 *
 * <p>Pekko's {@code serialize-messages} would miss the replies, and would reject local messages.
 */
public final class SerializingMailbox implements MailboxType {
  static final String SETTINGS =
      """
      pekko.actor.default-mailbox.mailbox-type = %1$s
      pekko.actor.typed.default-mailbox.mailbox-type = %1$s
      """
          .formatted(SerializingMailbox.class.getName());

  private static final Map<String, String> FAULTS = new ConcurrentHashMap<>();

  /** Gateways with equal limits share a serializer, so that Jackson inspects each class once. */
  private static final Map<Long, NodeMessageSerializer> SERIALIZERS = new ConcurrentHashMap<>();

  private final long frameSize;

  public SerializingMailbox(ActorSystem.Settings settings, Config unused) {
    frameSize = settings.config().getBytes("pekko.remote.artery.advanced.maximum-frame-size");
  }

  /** Returns the faults since the last call, by the class of their message. */
  static Map<String, String> takeFaults() {
    Map<String, String> faults = new HashMap<>(FAULTS);
    FAULTS.keySet().removeAll(faults.keySet());
    return faults;
  }

  @Override
  public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
    // An entity also sends commands to itself. Those of others have passed its region.
    boolean isEntity = owner.exists(it -> it.path().toString().contains("/sharding/"));
    return new UnboundedMailbox.MessageQueue() {
      @Override
      public void enqueue(ActorRef receiver, Envelope envelope) {
        switch (envelope.message()) {
          case ShardingEnvelope<?> it -> check(it.message(), (ExtendedActorSystem) system.get());
          case Perform _ -> {} // It travels only inside a command to a connector.
          case Sent it when !isEntity -> check(it, (ExtendedActorSystem) system.get());
          default -> {}
        }
        super.enqueue(receiver, envelope);
      }
    };
  }

  private boolean check(Object message, ExtendedActorSystem system) {
    return Serialization$.MODULE$.withTransportInformation(
        system,
        () -> {
          try {
            if (SerializationExtension.get(system).serializerFor(message.getClass())
                instanceof NodeMessageSerializer own) {
              NodeMessageSerializer shared = SERIALIZERS.computeIfAbsent(frameSize, _ -> own);
              var _ = shared.fromBinary(shared.encode(message), shared.manifest(message));
              checkReplies(message, system);
            } else if (message.getClass().getName().startsWith("io.signalbox.")) {
              throw new IllegalArgumentException("The class does not implement Sent.");
            }
            return true;
          } catch (Exception e) {
            FAULTS.put(message.getClass().getName(), e + ", caused by " + e.getCause());
            return false;
          }
        });
  }

  /** The actor of an ask has no mailbox. */
  private void checkReplies(Object request, ExtendedActorSystem system)
      throws IllegalAccessException {
    for (var field : request.getClass().getDeclaredFields()) {
      field.setAccessible(true);
      if (field.get(request) instanceof org.apache.pekko.actor.typed.ActorRef<?> replyTo
          && Adapter.toClassic(replyTo) instanceof PromiseActorRef ask) {
        ask.result().future().foreach(it -> check(it, system), ExecutionContext.parasitic$.MODULE$);
      }
    }
  }
}
