package io.signalbox.http;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** In-memory fakes of the other modules that follow the protocol. */
final class Fakes {
  static final Map<String, Principal> KEYS =
      Map.of(
          "admin-key", new Principal("default", "user:root", Set.of("admin"), true),
          "carol-key", new Principal("default", "user:carol", Set.of("compliance"), false),
          "other-key", new Principal("other", "user:eve", Set.of("admin"), false));

  private Fakes() {}

  static Behavior<EventCommand> events(FakeBackendState world) {
    return Behaviors.receiveMessage(
        command -> {
          switch (command) {
            case EventCommand.Publish publish -> publish(world, publish);
            case EventCommand.ListDeadLetters it ->
                it.replyTo()
                    .tell(
                        new EventCommand.Reply.DeadLetters(
                            world.deadLetters.stream().limit(it.limit()).toList(),
                            world.deadLetters.size() > it.limit()
                                ? Optional.of("next")
                                : Optional.empty(),
                            List.of()));
            case EventCommand.Resend it ->
                it.replyTo()
                    .tell(
                        world.deadLetters.removeIf(letter -> letter.id().equals(it.id()))
                            ? new EventCommand.Reply.Resent()
                            : new EventCommand.Reply.Refused(new Refusal.NotFound("none")));
            case EventCommand.NoteHookRefusal _ -> {}
            case EventCommand.ListHookRefusals it ->
                it.replyTo().tell(new EventCommand.Reply.HookRefusals(Map.of()));
            case EventCommand.Subscribe _, EventCommand.Unsubscribe _ ->
                throw new IllegalArgumentException("no run lives here");
          }
          return Behaviors.same();
        });
  }

  private static void publish(FakeBackendState world, EventCommand.Publish publish) {
    int before = world.events.size();
    publish.events().stream()
        .filter(
            e ->
                world.events.stream()
                    .noneMatch(k -> k.id().equals(e.id()) && k.source().equals(e.source())))
        .forEach(world.events::add);
    publish.replyTo().tell(new EventCommand.Reply.Accepted(world.events.size() - before));
  }

  static Behavior<SessionCommand> session(String agent) {
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof SessionCommand.Get get) {
            get.replyTo()
                .tell(
                    new SessionView(
                        agent,
                        "s",
                        "idle",
                        List.of(),
                        Usage.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        List.of()));
          }
          return Behaviors.same();
        });
  }

  static final Refusal.TooBusy BUSY = new Refusal.TooBusy("too many runs", Duration.ofSeconds(7));
}
