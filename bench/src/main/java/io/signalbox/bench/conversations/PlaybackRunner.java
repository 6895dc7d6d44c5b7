package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.conversations.ConversationOutcome.Question;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ProgressLog;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Plays a plan through one gateway, and stands in for staff who approve every request. */
final class PlaybackRunner {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(10);

  private final PlaybackPlan plan;
  private final PlaybackServer server;
  private final PlaybackClient admin;
  private final PlaybackResources resources;
  private final Map<String, PlaybackClient> desks;
  private final Set<String> decided = new HashSet<>();
  private final AtomicInteger finished = new AtomicInteger();

  private PlaybackRunner(
      PlaybackPlan plan, GatewayProcess gateway, PlaybackServer server, HttpClient http)
      throws IOException, InterruptedException {
    this.plan = plan;
    this.server = server;
    this.admin = new PlaybackClient(http, gateway.address(), Map.of()).withKey(gateway.key());
    this.resources = new PlaybackResources(gateway, admin, server, plan);
    this.desks = resources.createDesks();
  }

  static ConversationsReport run(PlaybackPlan plan, GatewayProcess gateway)
      throws IOException, InterruptedException {
    HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try (PlaybackServer server = new PlaybackServer()) {
      PlaybackRunner runner = new PlaybackRunner(plan, gateway, server, http);
      List<ConversationsReport.Pass> passes = new ArrayList<>();
      for (PlaybackPlan.Setup setup : plan.setups()) {
        for (PlaybackPlan.AgentPath path : plan.paths()) {
          passes.add(runner.playPass(setup, path));
        }
      }
      return ConversationsReport.of(plan.reads(), passes);
    } finally {
      http.shutdownNow();
    }
  }

  private ConversationsReport.Pass playPass(PlaybackPlan.Setup setup, PlaybackPlan.AgentPath path)
      throws IOException, InterruptedException {
    ProgressLog.print(
        "Playing the path %s with the %s."
            .formatted(PlaybackPlan.label(path), PlaybackPlan.label(setup)));
    // Two domains can have different tools of one name, so they take turns.
    var domains =
        plan.conversations().stream()
            .collect(
                Collectors.groupingBy(
                    RecordedConversation::domain, LinkedHashMap::new, Collectors.toList()));
    List<ConversationPlayback> played = new ArrayList<>();
    for (var domain : domains.entrySet()) {
      resources.configure(setup, path, domain.getKey());
      List<ConversationPlayback> batch =
          domain.getValue().stream()
              .map(
                  it -> new ConversationPlayback(it, "customer-" + UUID.randomUUID(), plan.reads()))
              .toList();
      playTogether(path, new ConcurrentLinkedQueue<>(batch));
      played.addAll(batch);
    }
    server.clear();
    return ConversationsReport.Pass.of(
        setup, path, played.stream().map(it -> it.outcome(plan.rules().isPresent())).toList());
  }

  private void playTogether(PlaybackPlan.AgentPath path, Queue<ConversationPlayback> queue)
      throws IOException, InterruptedException {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<Future<?>> callers = new ArrayList<>();
      desks.forEach(
          (desk, key) ->
              callers.add(
                  threads.submit(
                      () -> {
                        serve(desk, key, path, queue);
                        return null;
                      })));
      threads.shutdown();
      long reported = System.nanoTime();
      while (!threads.awaitTermination(
          PlaybackClient.POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
        approveOpenRequests();
        if (System.nanoTime() - reported > PROGRESS_INTERVAL.toNanos()) {
          reported = System.nanoTime();
          ProgressLog.print("%d of %d plays have ended.".formatted(finished.get(), plan.plays()));
        }
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    } catch (ExecutionException e) {
      throw new IOException("A caller failed: " + e.getCause(), e);
    } finally {
      threads.shutdownNow();
    }
  }

  private void serve(
      String desk,
      PlaybackClient key,
      PlaybackPlan.AgentPath path,
      Queue<ConversationPlayback> queue)
      throws InterruptedException {
    String model = PlaybackResources.PROVIDER + "/" + desk;
    for (var playback = queue.poll(); playback != null; playback = queue.poll()) {
      server.register(desk, playback);
      PlaybackClient client = key.with("Signalbox-On-Behalf-Of", playback.endUser);
      playback.play(
          switch (path) {
            case HOSTED -> new HostedChatClient(client, desk, playback);
            case JOB -> ExternalAgentLoop.inJob(client, model, playback);
            case LOCAL -> ExternalAgentLoop.withLocalTools(client, model, playback);
          });
      finished.incrementAndGet();
    }
  }

  private void approveOpenRequests() throws IOException, InterruptedException {
    for (JsonNode approval :
        admin.send("GET", "/v1/approvals?status=open&limit=500").path("items")) {
      String id = approval.path("id").asText();
      String requestedAt = approval.path("requestedAt").asText();
      // The list lags behind decisions, and one call can ask several times under the same ID.
      if (decided.add(id + requestedAt)) {
        String desk = approval.path("requestedBy").asText().replace(PlaybackResources.SERVICE, "");
        server.find(approval.at("/details/endUser").asText(desk)).record(question(approval));
        admin.send(
            "POST",
            "/v1/approvals/" + PlaybackClient.encode(id) + "/decisions",
            Map.of(
                "decision",
                "approve",
                "reason",
                "The benchmark approves every request.",
                "requestedAt",
                requestedAt));
      }
    }
  }

  private static Question question(JsonNode approval) {
    String why = join(approval.at("/terms/why"));
    return new Question(
        Question.STAFF,
        approval.path("tool").asText(),
        join(approval.at("/terms/rules")),
        why.isEmpty() ? approval.path("title").asText() : why);
  }

  private static String join(JsonNode texts) {
    return texts.valueStream().map(JsonNode::asText).collect(Collectors.joining("; "));
  }
}
