package io.signalbox.boot.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.jobs.ModelRequestFingerprint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobNotice;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.RunReply;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks the rules of jobs that the generated histories do not exercise. */
class JobRulesTest {
  private final SimulatedJob job = new SimulatedJob(new Random(1), 0);
  private ArrayNode messages = prompt();
  private Optional<String> process = Optional.empty();

  private static ArrayNode prompt() {
    return Json.MAPPER
        .createArrayNode()
        .add(Json.object().put("role", "user").put("content", "Pay"));
  }

  private RunReply.IsCall ask(int amount, String finishReason) {
    ObjectNode response = Json.object();
    response
        .putArray("choices")
        .addObject()
        .put("finish_reason", finishReason)
        .putObject("message")
        .put("role", "assistant")
        .putArray("tool_calls")
        .addObject()
        .put("id", "call_" + messages.size())
        .putObject("function")
        .put("name", SimulatedJob.WRITE)
        .put("arguments", "{\"amount\":" + amount + "}");
    if (finishReason.equals("stop")) {
      response.withObject(ChatFormat.MESSAGE_POINTER).remove("tool_calls");
    }
    ModelRequestFingerprint print =
        ModelRequestFingerprint.of(Json.object().<ObjectNode>set("messages", messages), job.now());
    RunReply.IsCall reply =
        submit(
            new JobRequest.Model(
                "m",
                print.digest(),
                Json.object().put("model", "m").set("request", response),
                print.recentCalls(),
                print.formerDigest(),
                Optional.of(print.conversation()),
                Optional.empty()));
    job.runToEnd();
    messages.add(response.at(ChatFormat.MESSAGE_POINTER));
    return reply;
  }

  private long pay(int amount) {
    JsonNode arguments = Json.object().put("amount", amount);
    return submit(
            new JobRequest.Tool(
                SimulatedJob.WRITE,
                SimulatedJob.WRITE,
                arguments,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()))
        .call();
  }

  private RunReply.IsCall submit(JobRequest request) {
    return job.submit(request, process, job.newId()).orElseThrow();
  }

  private void show(String result) {
    String id = "call_" + (messages.size() - 1);
    messages.addObject().put("role", "tool").put("tool_call_id", id).put("content", result);
  }

  @Test
  void aRewordedRetryOfAPendingCallNeedsAPersonEvenInTheSameProcess() {
    process = Optional.of(JobRequest.PROCESS + "one");
    ask(40, "tool_calls");
    pay(40);
    show(JobRequest.NOT_YET);
    ask(41, "tool_calls");

    long reworded = pay(41);

    assertThat(job.askedAbout).containsExactly(reworded);
    assertThat(job.effects).hasSize(1);
  }

  /**
   * Finishes a task with these payments in one MCP session, and pays 40 for another in a second.
   */
  private long payAgainInANewSession(int... amounts) {
    for (int amount : amounts) {
      ask(amount, "tool_calls");
      process = Optional.of("session:one");
      pay(amount);
      process = Optional.empty();
      job.runToEnd();
      show(job.effects.getLast().receipt());
    }
    ask(0, "stop");
    messages = Json.MAPPER.createArrayNode();
    messages.addObject().put("role", "user").put("content", "Make the payment");
    ask(40, "tool_calls");
    process = Optional.of("session:two");
    long call = pay(40);
    job.runToEnd();
    return call;
  }

  @Test
  void anEqualWriteNeedsAPersonIfTheSessionWasLost() {
    long call = payAgainInANewSession(40, 41);

    assertThat(job.askedAbout).containsExactly(call);
  }

  @Test
  void anEqualWriteHasANoticeIfNothingSuggestsARestart() {
    long call = payAgainInANewSession(40);

    assertThat(job.askedAbout).isEmpty();
    assertThat(job.hasNotice(call, JobNotice.MAY_REPEAT)).isTrue();
  }

  @Test
  void aClientsOwnTimeoutIsNoResultWhateverItsWords() {
    ask(40, "tool_calls");
    long first = pay(40);
    show("Das hat zu lange gedauert.");
    ask(40, "tool_calls");

    assertThat(pay(40)).isEqualTo(first);
  }

  @Test
  void pollingAddsNothingToTheJournal() {
    ask(40, "tool_calls");
    long call = pay(40);
    int events = job.journal.size();

    assertThat(pay(40)).isEqualTo(pay(40)).isEqualTo(call);
    assertThat(job.journal).hasSize(events);
  }

  @Test
  void aResponseThatWasCutOffIsNotReplayed() {
    ask(40, "length");
    messages = prompt();
    assertThat(ask(40, "tool_calls").recalled()).isFalse();
    messages = prompt();
    assertThat(ask(40, "tool_calls").recalled()).isTrue();
  }

  @Test
  void aJobThatAnEarlierVersionJournalledContinues() {
    ask(40, "tool_calls");
    long first = pay(40);
    show(job.effects.getFirst().receipt());
    job.runToEnd();
    ask(40, "tool_calls");
    long second = pay(40);
    job.runToEnd();
    job.replayAsEarlierVersion();

    messages = prompt();
    assertThat(ask(40, "tool_calls").recalled()).isTrue();
    assertThat(pay(40)).isEqualTo(first);
    show(job.effects.getFirst().receipt());
    assertThat(ask(40, "tool_calls").recalled()).isTrue();
    assertThat(pay(40)).isEqualTo(second);
    show(job.effects.getLast().receipt());
    ask(40, "tool_calls");
    pay(40);

    assertThat(job.effects).hasSize(3);
    assertThat(job.askedAbout).isEmpty();
  }
}
