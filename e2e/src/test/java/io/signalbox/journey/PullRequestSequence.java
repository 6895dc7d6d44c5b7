package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** The random life of a branch with one or two pull requests, and GitHub's webhooks about it. */
final class PullRequestSequence {
  private static final List<String> BASES = List.of("main", "release", "feature");

  /** A commit and a base, which together determine a diff. */
  record Changes(String sha, String base) {}

  /** A delivery of a webhook. */
  record Webhook(String id, JsonNode payload) {}

  /** What a diff contains. Only a harmless one may pass without an officer. */
  enum Content {
    HARMLESS,
    RISKY,
    SECRET,
    BINARY
  }

  /** The changes of a diff. A rebase keeps them, and moves them to another line and heading. */
  record Patch(int id, Content content) {
    String diffAt(int line, String heading) {
      String hunk =
          "--- a/f.py\n+++ b/f.py\n@@ -%1$d +%1$d @@ %3$s\n-old%2$d\n+"
              .formatted(line, id, heading);
      return "diff --git a/f.py b/f.py\n"
          + switch (content) {
            case HARMLESS -> hunk + "new\n";
            case RISKY -> hunk + "requests.get(url, verify=False)\n";
            case SECRET -> hunk + "AKIA" + "IOSFODNN7EXAMPLE\n";
            case BINARY ->
                "index %07x..%07x\nBinary files a/f.py and b/f.py differ\n".formatted(line, id);
          };
    }
  }

  /**
   * A merge queue's commit, with the status of its pull request and the length of the history then.
   */
  record QueueEntry(String sha, PullRequest pull, String state, int position) {}

  /** The current state of a pull request. */
  record PullRequest(int number, Changes changes, boolean open) {}

  final int index;
  final List<PullRequest> pulls = new ArrayList<>();
  final Map<Changes, Patch> patches = new HashMap<>();
  final List<PullRequest> history = new ArrayList<>();
  final List<QueueEntry> queue = new ArrayList<>();
  final List<String> steps = new ArrayList<>();
  boolean branchHasSecret;
  int pushesAfterRejection;
  int rebases;
  int harmlessPushes;

  private final ReviewSandbox sandbox;
  private final Random random;
  private final List<Webhook> undelivered = new ArrayList<>();
  private int remainingSteps;
  private int idleTicks;
  private final Set<String> touchReadme = new HashSet<>();
  private int commits;
  private int commitsOnBranch;
  private boolean awaitsVerdict;

  PullRequestSequence(ReviewSandbox sandbox, long seed, int index) {
    this.sandbox = sandbox;
    this.index = index;
    this.random = new Random(new Random(seed + index).nextLong());
    this.remainingSteps = 3 + random.nextInt(4);
  }

  boolean isPlayed() {
    return remainingSteps == 0 && undelivered.isEmpty();
  }

  /** Perhaps changes a pull request, and returns the webhooks that GitHub delivers now. */
  List<Webhook> tick() throws Exception {
    if (idleTicks-- > 0) {
      return List.of();
    }
    if (awaitsVerdict
        && undelivered.isEmpty()
        && stateOf(pulls.getLast()).matches("absent|pending")) {
      idleTicks = 15;
      return List.of();
    }
    idleTicks = List.of(0, 0, 3, 12, 25, 40).get(random.nextInt(6));
    if (remainingSteps > 0) {
      remainingSteps--;
      step();
      awaitsVerdict = pulls.getLast().open() && random.nextInt(3) > 0;
    }
    List<Webhook> delivered = new ArrayList<>();
    while (!undelivered.isEmpty() && random.nextInt(4) > 0) {
      Webhook webhook = undelivered.remove(random.nextInt(undelivered.size()));
      delivered.add(webhook);
      switch (random.nextInt(10)) {
        case 0 -> undelivered.add(webhook);
        case 1 -> undelivered.add(new Webhook(UUID.randomUUID().toString(), webhook.payload()));
        default -> {}
      }
    }
    return delivered;
  }

  private void step() throws Exception {
    String base = BASES.get(random.nextInt(BASES.size()));
    if (pulls.isEmpty()) {
      change("opened", new PullRequest(1000 + 2 * index, new Changes(newCommit(), base), true));
      return;
    }
    PullRequest pull = pulls.get(random.nextInt(pulls.size()));
    Changes moved = new Changes(pull.changes().sha(), base);
    int choice = random.nextInt(10);
    if (!pull.open() || choice == 0 || (choice > 7 && branchHasSecret)) {
      change(
          pull.open() ? "closed" : "reopened",
          new PullRequest(pull.number(), pull.changes(), !pull.open()));
    } else if (choice == 1 && pulls.size() == 1) {
      change("opened", new PullRequest(pull.number() + 1, moved, true));
    } else if (choice < 3 && !moved.equals(pull.changes())) {
      change("edited", new PullRequest(pull.number(), moved, true));
    } else if (choice == 3) {
      enqueue(pull);
    } else {
      String sha = newCommit();
      boolean keepsPatch = choice >= 6;
      boolean rebase = keepsPatch && choice < 8;
      if (choice >= 8) {
        touchReadme.add(sha);
        harmlessPushes++;
      }
      rebases += rebase ? 1 : 0;
      pushesAfterRejection += stateOf(pull).equals("failure") ? 1 : 0;
      for (PullRequest it : List.copyOf(pulls)) {
        if (it.equals(pull) || (it.open() && random.nextBoolean())) {
          Changes pushed = new Changes(sha, it.changes().base());
          if (keepsPatch) {
            patches.putIfAbsent(pushed, patchOf(it.changes()));
          }
          change(rebase ? "rebased" : "synchronize", new PullRequest(it.number(), pushed, true));
        }
      }
    }
  }

  /** GitHub queues only a green pull request if the status is required, but here any may enter. */
  private void enqueue(PullRequest pull) throws Exception {
    var entry = new QueueEntry(newCommit(), pull, stateOf(pull), history.size());
    ObjectNode command = Json.object().put("number", pull.number()).put("action", "enqueued");
    undelivered.add(
        new Webhook(UUID.randomUUID().toString(), sandbox.change(command.put("sha", entry.sha()))));
    queue.add(entry);
    steps.add("#%d enqueued as %.7s".formatted(pull.number(), entry.sha()));
  }

  private String stateOf(PullRequest pull) throws Exception {
    return sandbox.state(pull.changes().sha(), pull.changes().base());
  }

  Patch patchOf(Changes changes) {
    return patches.computeIfAbsent(
        changes,
        _ -> new Patch(100 * index + patches.size(), Content.values()[random.nextInt(6) % 4]));
  }

  private String newCommit() {
    return "%06x%x".formatted(index, commits++) + "a".repeat(33);
  }

  private void change(String action, PullRequest pull) throws Exception {
    Patch patch = patchOf(pull.changes());
    boolean force = action.equals("rebased");
    if (action.matches("opened|synchronize|rebased")) {
      branchHasSecret = patch.content() == Content.SECRET || (branchHasSecret && !force);
      commitsOnBranch = force ? 1 : commitsOnBranch + 1;
    } else if (commitsOnBranch == 1) {
      // The diff stands for the only commit, and another base has given it other content.
      branchHasSecret = patch.content() == Content.SECRET;
    }
    ObjectNode command = Json.object().put("number", pull.number());
    command.put("action", force ? "synchronize" : action).put("force", force);
    command.put("sha", pull.changes().sha()).put("base", pull.changes().base());
    String sha = pull.changes().sha();
    String diff = patch.diffAt(commits, "def f" + sha.charAt(6) / 2);
    if (touchReadme.contains(sha)) {
      diff += "diff --git a/README.md b/README.md\n@@ -1 +1 @@\n-old\n+word %.7s\n".formatted(sha);
    }
    JsonNode payload = sandbox.change(command.put("diff", diff));
    undelivered.add(new Webhook(UUID.randomUUID().toString(), payload));
    pulls.removeIf(it -> it.number() == pull.number());
    pulls.add(pull);
    history.add(pull);
    steps.add(
        "#%d %s %.7s into %s (%s)"
            .formatted(pull.number(), action, pull.changes().sha(), pull.changes().base(), patch));
  }
}
