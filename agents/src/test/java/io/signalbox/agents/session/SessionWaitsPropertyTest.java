package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Plays seeded chats against a session, with a stand-in for its runs. Messages between them are
 * lost, repeated and reordered, and the session restarts from its snapshot.
 */
class SessionWaitsPropertyTest {
  @Test
  void everyChatEndsAndTellsTheTruthAboutItsWaits() {
    Set<String> seen = new HashSet<>();
    for (int seed = 0; seed < Integer.getInteger("seeds", 40); seed++) {
      try {
        seen.addAll(new Chat(seed).play());
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("Seed " + seed + " failed.", e);
      }
    }
    assertThat(seen).contains("withdrawn", "too late", "overtaken", "stopped");
  }

  /** One chat. The stand-in holds every call until it is approved or withdrawn. */
  private static final class Chat {
    private final Random random;
    private final SessionSimulator session = new SessionSimulator(20);
    private final List<Runnable> network = new ArrayList<>();
    private final Map<SessionWait, ModelAnswer.Call> held = new LinkedHashMap<>();
    private final Map<SessionWait, Outcome> settled = new LinkedHashMap<>();
    private final Set<String> openWaits = new HashSet<>();
    private final Set<String> seen = new HashSet<>();
    private int messages;
    private int replies;
    private long version;

    Chat(int seed) {
      this.random = new Random(seed);
    }

    Set<String> play() {
      IntStream.range(0, 120).forEach(_ -> step());
      for (int round = 0; round < 200 && session.state().busy(); round++) {
        react(session.restart());
        List.copyOf(held.keySet()).forEach(it -> settle(it, SessionFixtures.done("{}")));
        while (!network.isEmpty()) {
          network.removeFirst().run();
        }
      }
      assertThat(session.state().open()).isEmpty();
      assertThat(replies).isEqualTo(messages);
      assertThat(openWaits).isEmpty();
      return seen;
    }

    private void step() {
      int choice = random.nextInt(100);
      if (choice < 10 && messages < 8) {
        String key = "k" + ++messages;
        react(
            session.converse(
                random.nextInt(6) == 0
                    ? SessionFixtures.interrupting(key)
                    : SessionFixtures.converse(key, "signalbox")));
      } else if (choice < 15 && !held.isEmpty()) {
        settle(pick(List.copyOf(held.keySet())), SessionFixtures.done("{}"));
      } else if (choice < 17) {
        react(session.interrupt());
      } else if (choice < 24) {
        react(session.restart());
      } else if (!network.isEmpty()) {
        Runnable message = pick(network);
        if (choice >= 30) {
          network.remove(message);
        }
        if (choice < 94) {
          message.run();
        }
      }
    }

    private <T> T pick(List<T> items) {
      return items.get(random.nextInt(items.size()));
    }

    private void react(SessionSimulator decided) {
      decided.facts().forEach(this::check);
      assertThat(
              decided.state().open().stream().filter(it -> it.phase() instanceof TurnPhase.Asking))
          .hasSizeLessThan(2);
      for (SessionEffect effect : decided.effects()) {
        switch (effect) {
          case SessionEffect.CallModel it -> {
            checkPrompt(decided.prompt().messages());
            ModelAnswer answer = nextAnswer();
            network.add(() -> react(session.model(it.key(), it.call(), answer)));
          }
          case SessionEffect.StopModelCall it -> {
            seen.add("stopped");
            network.add(() -> react(session.model(it.key(), it.call(), SessionFixtures.text("S"))));
          }
          case SessionEffect.RequestTool it -> network.add(() -> request(it));
          case SessionEffect.Withdraw it -> network.add(() -> withdraw(it.waitId()));
          case SessionEffect.SendReply _ -> replies++;
          case SessionEffect.CancelModelCall _, SessionEffect.StoreReply _ -> {}
        }
      }
    }

    private ModelAnswer nextAnswer() {
      List<SessionWait> waits = session.state().waits();
      int choice = random.nextInt(10);
      if (choice < 3 && !waits.isEmpty()) {
        return wants(call(InternalTools.WITHDRAW, "{'waitId':'" + pick(waits).waitId() + "'}"));
      }
      ModelAnswer.Call refund = call("refund", "{'order':" + random.nextInt(3) + "}");
      if (choice == 3) {
        return wants(refund, call("mail", "{'to':" + random.nextInt(99) + "}"));
      }
      return choice < 7 ? wants(refund) : SessionFixtures.text("Done.");
    }

    private void check(SessionEvent event) {
      if (event instanceof SessionEvent.WaitStarted it) {
        assertThat(openWaits.add(it.held().waitId())).isTrue();
      } else if (event instanceof SessionEvent.WaitEnded it) {
        assertThat(openWaits.remove(it.waitId())).isTrue();
        Outcome outcome = settled.get(SessionFixtures.approval(it.key(), it.callId()));
        assertThat(outcome).isNotNull();
        assertThat(it.withdrawn()).isEqualTo(SessionFixtures.WITHDRAWN.equals(outcome));
      } else if (event instanceof SessionEvent.ToolSettled it) {
        String result = SessionText.describe(it.outcome());
        List.of("withdrawn", "too late").stream().filter(result::contains).forEach(seen::add);
      }
    }

    /** Strict providers need a result after each call, and no two user messages in a row. */
    private void checkPrompt(List<PromptMessage> prompt) {
      List<String> unanswered = new ArrayList<>();
      Set<String> ids = new HashSet<>();
      boolean userMayFollow = true;
      for (PromptMessage message : prompt) {
        if (message instanceof PromptMessage.Tool it) {
          assertThat(unanswered.remove(it.callId())).isTrue();
        } else {
          assertThat(unanswered).isEmpty();
          assertThat(message instanceof PromptMessage.User).isEqualTo(userMayFollow);
        }
        if (message instanceof PromptMessage.Agent it) {
          it.calls().forEach(call -> assertThat(ids.add(call.id())).isTrue());
          it.calls().forEach(call -> unanswered.add(call.id()));
        }
        userMayFollow = message instanceof PromptMessage.Agent;
      }
      assertThat(unanswered).isEmpty();
      if (session.state().started().size() > 1) {
        seen.add("overtaken");
      }
    }

    private void request(SessionEffect.RequestTool request) {
      SessionWait wait = SessionFixtures.approval(request.key(), request.call().id());
      if (!held.containsKey(wait) && !settled.containsKey(wait)) {

        held.put(wait, request.call());
        version++;
      }
      report(wait);
    }

    private void withdraw(String waitId) {
      List.copyOf(held.keySet()).stream()
          .filter(it -> it.waitId().equals(waitId))
          .forEach(it -> settle(it, SessionFixtures.WITHDRAWN));
    }

    private void settle(SessionWait wait, Outcome outcome) {
      held.remove(wait);
      settled.put(wait, outcome);
      version++;
      report(wait);
    }

    private void report(SessionWait wait) {
      long current = version;
      List<SessionWait> waits =
          held.keySet().stream().filter(it -> it.key().equals(wait.key())).toList();
      List<String> withdrawn =
          settled.entrySet().stream()
              .filter(it -> it.getValue().equals(SessionFixtures.WITHDRAWN))
              .map(it -> it.getKey().subject())
              .toList();
      network.add(() -> react(session.notice(wait.key(), current, waits, withdrawn)));
      Outcome outcome = settled.get(wait);
      if (outcome != null) {
        network.add(() -> react(session.tool(wait.key(), wait.callId(), outcome)));
      }
    }
  }
}
