package io.signalbox.boot.job;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A kind of client, the work that it wants done and the times at which it is killed.
 *
 * @param work for each conversation its rounds, and for each round the amounts; 0 reads the balance
 * @param kills the delays between one start and the next kill, in milliseconds
 */
record AgentScenario(
    Client client,
    Prompts prompts,
    boolean parallel,
    int slowPercent,
    List<List<List<Integer>>> work,
    List<Integer> kills) {

  /** How the job can recognize the process. */
  enum Identity {
    PROCESS_HEADER,
    SESSION,
    SESSION_PER_CALL,
    CONNECTION,
    /** A proxy adds no header and sends the requests of all starts over one connection. */
    PROXY,
    SESSION_BEHIND_PROXY,
    NONE
  }

  /** What happens after a "not done yet" result. */
  enum Waiting {
    CLIENT_POLLS,
    MODEL_ASKS_AGAIN,
    GATEWAY_SUBSTITUTES
  }

  /** What the prompts of the conversations look like. */
  enum Prompts {
    DISTINCT,
    IDENTICAL,
    TIMESTAMPED,
    REWORDED_AT_EACH_START
  }

  /**
   * The behavior of a client.
   *
   * @param modelInJob whether its model requests go through the job
   * @param repeatsIds whether its model numbers the calls of each response from 0
   * @param wrapsResults whether it puts results into the transcript as serialized content parts
   */
  record Client(
      Identity identity,
      Waiting waiting,
      boolean modelInJob,
      boolean callIds,
      boolean repeatsIds,
      boolean wrapsResults) {}

  static AgentScenario generate(Random random) {
    boolean modelInJob = random.nextInt(4) > 0;
    boolean callIds = random.nextInt(modelInJob ? 4 : 2) == 0;
    Waiting waiting =
        modelInJob
            ? pick(random, Waiting.values())
            : callIds ? Waiting.MODEL_ASKS_AGAIN : Waiting.CLIENT_POLLS;
    Client client =
        new Client(
            pick(random, Identity.values()),
            waiting,
            modelInJob,
            callIds,
            modelInJob && !callIds && random.nextInt(5) == 0,
            random.nextInt(3) == 0);
    Prompts prompts =
        !modelInJob || random.nextBoolean() ? Prompts.DISTINCT : pick(random, Prompts.values());
    List<List<Integer>> first = rounds(random);
    List<List<List<Integer>>> work =
        IntStream.range(0, 1 + random.nextInt(3))
            .mapToObj(i -> i == 0 || prompts == Prompts.IDENTICAL ? first : rounds(random))
            .toList();
    List<Integer> kills =
        IntStream.range(0, Math.max(0, random.nextInt(5) - 1))
            .mapToObj(_ -> random.nextInt(random.nextBoolean() ? 2_500 : 15_000))
            .toList();
    return new AgentScenario(
        client, prompts, random.nextBoolean(), random.nextBoolean() ? 0 : 40, work, kills);
  }

  private static List<List<Integer>> rounds(Random random) {
    return IntStream.range(0, 1 + random.nextInt(3))
        .mapToObj(
            _ ->
                IntStream.range(0, random.nextInt(4) == 0 ? 2 : 1)
                    .mapToObj(_ -> pick(random, new Integer[] {0, 10, 10, 10, 20}))
                    .toList())
        .toList();
  }

  private static <T> T pick(Random random, T[] options) {
    return options[random.nextInt(options.length)];
  }

  long wanted(int amount) {
    return work.stream()
        .flatMap(List::stream)
        .flatMap(List::stream)
        .filter(it -> it == amount)
        .count();
  }

  boolean hasWrite() {
    return wanted(10) + wanted(20) > 0;
  }

  boolean hasEqualWrites() {
    return wanted(10) > 1 || wanted(20) > 1;
  }

  boolean hasDifferentWrites() {
    return wanted(10) > 0 && wanted(20) > 0;
  }

  boolean hasEqualWritesInParallelConversations() {
    return parallel
        && IntStream.of(10, 20)
            .anyMatch(amount -> conversations().filter(it -> it.contains(amount)).count() > 1);
  }

  boolean hasEqualWritesInOneRound() {
    return work.stream()
        .flatMap(List::stream)
        .anyMatch(it -> it.size() == 2 && it.getFirst() > 0 && it.getFirst().equals(it.getLast()));
  }

  /** Returns the amounts of each conversation. */
  Stream<List<Integer>> conversations() {
    return work.stream().map(rounds -> rounds.stream().flatMap(List::stream).toList());
  }

  boolean isNamed() {
    return client.identity() == Identity.PROCESS_HEADER;
  }

  /** Returns whether the client sends all tool requests of one start in one MCP session. */
  boolean keepsSession() {
    return client.identity() == Identity.SESSION
        || client.identity() == Identity.SESSION_BEHIND_PROXY;
  }

  /** Returns whether no two requests have a header, a session or a connection in common. */
  boolean isAnonymous() {
    return client.identity() == Identity.NONE || client.identity() == Identity.SESSION_PER_CALL;
  }

  boolean hasSlowTools() {
    return slowPercent > 0;
  }

  boolean hasRestart() {
    return !kills.isEmpty();
  }

  boolean isConcurrent() {
    return parallel && work.size() > 1;
  }
}
