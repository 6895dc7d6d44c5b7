package io.signalbox.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.client.Approval.Decision;
import io.signalbox.client.SignalboxException.ActionRejectedException;
import io.signalbox.client.SignalboxException.JobEndedException;
import io.signalbox.client.SignalboxException.WaitingException;
import io.signalbox.client.SignalboxException.WorkFailedException;
import io.signalbox.client.TaskHandle.ConcurrencyPolicy;
import io.signalbox.client.junit.OfflineExtension;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the offline mode, and with it the guards of the webhook. */
class OfflineTasksTest {
  @RegisterExtension static final OfflineExtension OFFLINE = new OfflineExtension();

  private static final ActionOptions HELD = ActionOptions.DEFAULT.approvers("role:finance");

  record Refund(int amount) {}

  record Step(String text) {}

  public record Transfer(BigDecimal amount, Instant due, Set<String> labels, int fee, float rate) {
    public Transfer {
      amount = amount.min(new BigDecimal(50)).setScale(2);
    }

    public boolean isLarge() {
      return amount.intValue() > 20;
    }
  }

  private final List<String> steps = new CopyOnWriteArrayList<>();
  private final SignalboxClient client = OFFLINE.client();
  private final TaskHandle<Refund, Integer> task =
      client.task(
          "refund",
          Refund.class,
          Integer.class,
          it -> JobHandle.current().action("pay", it, Integer.class, HELD, Refund::amount));

  @Test
  void theCallbackEditsOrRejectsAndAFinishedTaskKeepsItsAnswer() {
    OFFLINE.decide(call -> Decision.approve("Less.", new Refund(30)));
    assertThat(task.run("a/1", new Refund(40))).isEqualTo(30);
    OFFLINE.decide(call -> Decision.reject("No."));
    assertThat(task.run("a/1", new Refund(40))).isEqualTo(30);
    assertThatThrownBy(() -> task.run("b", new Refund(40)))
        .isInstanceOf(ActionRejectedException.class);
    assertThat(OFFLINE.calls())
        .extracting(it -> it.action() + it.arguments())
        .containsExactly("pay{\"amount\":30}");
  }

  @Test
  void onlyARecordedOutcomeFaultsItsTaskAtOnce() {
    OFFLINE.decide(call -> Decision.reject("It is a fraud."));
    assertThatThrownBy(() -> resultAfter("wrapped", HELD, true))
        .isInstanceOf(WorkFailedException.class)
        .hasMessageContainingAll("faulted", "rejected", "It is a fraud.");
    var clean = ActionOptions.DEFAULT.cleanFailure(ArithmeticException.class);
    assertThatThrownBy(() -> resultAfter("clean", clean, true))
        .isInstanceOf(WorkFailedException.class)
        .hasMessageContainingAll("faulted", "No funds.");
    assertThatThrownBy(() -> resultAfter("handled", HELD, false))
        .isInstanceOf(WaitingException.class);
  }

  @Test
  void anUnknownOutcomeSaysWhetherTheFunctionReturned() {
    JobHandle.ActionFunction<Refund, Object> pay =
        it -> it.amount() > 0 ? new Object() : 1 / it.amount();
    var paying =
        client.task(
            "paying",
            Refund.class,
            Object.class,
            it -> JobHandle.current().action("pay", it, Object.class, ActionOptions.DEFAULT, pay));
    assertThatThrownBy(() -> paying.run("unrecorded", new Refund(1)))
        .hasMessageContaining("The function returned");
    assertThatThrownBy(() -> paying.run("thrown", new Refund(0)))
        .hasMessageContaining("by zero")
        .hasMessageNotContaining("The function returned");
  }

  /** Reads a task after an attempt that threw, with or without its call's failure as the cause. */
  private Integer resultAfter(String name, ActionOptions options, boolean hasCause) {
    JobHandle.ActionFunction<Refund, Integer> declined =
        it -> {
          throw new ArithmeticException("No funds.");
        };
    var failing =
        client.task(
            "failing",
            Refund.class,
            Integer.class,
            it -> {
              try {
                return JobHandle.current().action("pay", it, Integer.class, options, declined);
              } catch (SignalboxException e) {
                throw new IllegalStateException("The tool failed.", hasCause ? e : null);
              }
            });
    assertThatThrownBy(() -> failing.run(name, new Refund(40))).hasMessage("The tool failed.");
    return failing.result(name, Duration.ZERO);
  }

  @Test
  void aFunctionRunsOnlyIfTheClassOfItsArgumentsKeepsTheEdit() {
    assertThat(transfer("amount", 30)).contains("amount=30.00");
    assertThat(transfer("due", "2030-01-02T10:00:00+01:00")).contains("2030-01-02T09:00:00Z");
    assertThat(transfer("labels", List.of("b", "a"))).contains("[a, b]");
    assertThat(transfer("rate", new BigDecimal("0.1"))).contains("rate=0.1]");
    Map.<String, Object>of("amount", 80, "fee", 1.5, "due", "soon", "amuont", 5)
        .forEach(
            (field, value) ->
                assertThatThrownBy(() -> transfer(field, value))
                    .hasMessageStartingWith("The function did not run"));
    assertThat(steps).hasSize(4);
  }

  private String transfer(String field, Object value) {
    OFFLINE.decide(
        call ->
            Decision.approve("", call.arguments().<ObjectNode>deepCopy().putPOJO(field, value)));
    var requested = new Transfer(BigDecimal.TEN, Instant.EPOCH, Set.of(), 1, 1);
    client.job("j").action("pay", requested, Boolean.class, HELD, it -> steps.add(it.toString()));
    return steps.get(steps.size() - 1);
  }

  @Test
  void aQueuedTaskRunsAfterTheFirst() throws Exception {
    assertThat(overlap(ConcurrencyPolicy.QUEUE, "queued")).containsExactly("a1", "a2");
    assertThat(steps).containsExactly("b1", "b1 sent", "a1", "a1 sent", "a2", "a2 sent");
    assertThatThrownBy(() -> task.concurrency(it -> "").run("empty", new Refund(1)))
        .hasMessageContaining("no concurrency key");
  }

  @Test
  void aSkippedTaskNeverRuns() throws Exception {
    assertThat(overlap(ConcurrencyPolicy.SKIP, "key_in_use")).containsExactly("a1", "key_in_use");
    assertThat(steps).containsExactly("b1", "b1 sent", "a1", "a1 sent");
  }

  @Test
  void aReplacedTaskFinishesOnlyItsRunningAction() throws Exception {
    assertThat(overlap(ConcurrencyPolicy.REPLACE, "queued")).containsExactly("key_in_use", "a2");
    assertThat(steps).containsExactly("b1", "b1 sent", "a1", "a2", "a2 sent");
  }

  /** Sends a2 and b1 while an action of a1 runs, and returns the outcomes of a1 and a2. */
  private List<String> overlap(ConcurrencyPolicy policy, String earlyOutcome) throws Exception {
    var started = new CountDownLatch(1);
    var released = new CountDownLatch(1);
    JobHandle.ActionFunction<Step, Boolean> step =
        it -> {
          if (it.text().equals("a1")) {
            started.countDown();
            released.await();
          }
          return steps.add(it.text());
        };
    var answer =
        client
            .task(
                "answer",
                String.class,
                String.class,
                text -> {
                  JobHandle.current().action("step", new Step(text), Boolean.class, step);
                  JobHandle.current().action("step", new Step(text + " sent"), Boolean.class, step);
                  return text;
                })
            .concurrency(text -> text.substring(0, 1), policy);
    Duration wait = Duration.ofSeconds(ClientTestTime.scale(10));
    Executor threads = code -> new Thread(code).start();
    var first = CompletableFuture.supplyAsync(() -> ask(answer, "a1", wait), threads);
    started.await();
    assertThat(ask(answer, "a2", Duration.ZERO)).isEqualTo(earlyOutcome);
    var second = CompletableFuture.supplyAsync(() -> ask(answer, "a2", wait), threads);
    assertThat(ask(answer, "b1", wait)).isEqualTo("b1");
    released.countDown();
    return List.of(first.get(), second.get());
  }

  private static String ask(TaskHandle<String, String> answer, String text, Duration wait) {
    try {
      return answer.run(text, text, wait);
    } catch (WaitingException e) {
      return e.state().status();
    } catch (WorkFailedException e) {
      return e.code();
    }
  }

  @Test
  void aMissingCallbackFailsTheTestEvenIfItsErrorIsCaught() {
    assertThatThrownBy(() -> task.run("a", new Refund(40))).isInstanceOf(AssertionError.class);
    assertThatThrownBy(OFFLINE::verifyAndReset).hasMessageContaining("pay needs an approval");
  }

  @Test
  void aWorkerAndAJobRunWithoutAGateway() {
    OFFLINE.decide(call -> Decision.approve("Fine."));
    TaskWorker worker = client.serve(task);
    try (worker) {
      task.start("a", new Refund(4));
      assertThat(task.result("a", Duration.ofSeconds(ClientTestTime.scale(10)))).isEqualTo(4);
    }
    JobHandle job = client.job("j");
    assertThat(job.action("pay", new Refund(1), Integer.class, Refund::amount)).isEqualTo(1);
    assertThatThrownBy(() -> job.modelUrl(URI.create("/v1/responses")))
        .hasMessageContaining("offline");
    job.end();
    assertThatThrownBy(() -> client.job("j")).isInstanceOf(JobEndedException.class);
  }

  @Test
  void aWebhookAcceptsOnlyAFreshMessageWithItsSignature() {
    OFFLINE.decide(call -> Decision.approve("Fine."));
    String run = task.start("a", new Refund(4)).run();
    byte[] body =
        ClientJson.write(Map.of("type", "job.ready", "data", Map.of("run", run))).getBytes(UTF_8);
    TaskWebhook webhook = client.webhook("secret", task);
    assertThatThrownBy(() -> client.webhook(" ", task))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(webhook.handle(name -> null, body)).isEqualTo(401);
    assertThat(webhook.handle(signed(client.webhook("other", task), 0, body)::get, body))
        .isEqualTo(401);
    assertThat(webhook.handle(signed(webhook, 600, body)::get, body)).isEqualTo(401);
    assertThat(webhook.handle(signed(webhook, 0, new byte[0])::get, body)).isEqualTo(401);
    assertThat(OFFLINE.calls()).isEmpty();
    assertThat(webhook.handle(signed(webhook, 0, body)::get, body)).isEqualTo(204);
    assertThat(task.result("a", Duration.ZERO)).isEqualTo(4);
  }

  private static Map<String, String> signed(TaskWebhook signer, long age, byte[] body) {
    String time = Long.toString(Instant.now().getEpochSecond() - age);
    return Map.of(
        "webhook-id",
        "1",
        "webhook-timestamp",
        time,
        "webhook-signature",
        signer.sign("1", time, body));
  }
}
