package io.signalbox.bench.conversations;

import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.kit.BenchmarkOptions;
import io.signalbox.bench.kit.BenchmarkUsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The work that the command line has chosen.
 *
 * @param reads the tools that the whole file calls and never labels as writes
 * @param resources a file that is applied on top of each setup
 * @param rules such a file with policies, which may stop writes
 */
record PlaybackPlan(
    List<RecordedConversation> conversations,
    Set<String> reads,
    List<Setup> setups,
    List<AgentPath> paths,
    int callers,
    Optional<Path> resources,
    Optional<Path> rules) {
  private static final int QUICK_CONVERSATIONS = 12;

  /** The gateway's configuration. */
  enum Setup {
    DEFAULTS,
    TEMPLATE
  }

  /** The way in which the agent and its tools meet the gateway. */
  enum AgentPath {
    HOSTED,
    JOB,
    LOCAL
  }

  static PlaybackPlan of(BenchmarkOptions options) throws IOException {
    Optional<Path> data = options.text("data").map(Path::of);
    List<RecordedConversation> all =
        data.isPresent()
            ? ConversationFileReader.read(data.get())
            : ConversationFileReader.builtIn();

    List<RecordedConversation> chosen = select(all, options);
    return new PlaybackPlan(
        chosen,
        reads(all, options),
        choose(options, "setups", Setup.values()),
        choose(options, "paths", AgentPath.values()),
        Math.min(chosen.size(), options.atLeast(1, "callers", 8)),
        findFile(options, "apply"),
        findFile(options, "rules"));
  }

  private static Optional<Path> findFile(BenchmarkOptions options, String name) {
    Optional<Path> file = options.text(name).map(Path::of);
    if (file.isPresent() && !Files.isRegularFile(file.get())) {
      throw new BenchmarkUsageException("There is no file " + file.get() + ".");
    }
    return file;
  }

  int plays() {
    return conversations.size() * paths.size() * setups.size();
  }

  static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }

  private static <T extends Enum<T>> List<T> choose(
      BenchmarkOptions options, String name, T[] values) {
    List<String> chosen = options.someOf(name, Stream.of(values).map(PlaybackPlan::label).toList());
    return Stream.of(values).filter(it -> chosen.contains(label(it))).toList();
  }

  private static List<RecordedConversation> select(
      List<RecordedConversation> all, BenchmarkOptions options) {
    List<RecordedConversation> named =
        options
            .text("only")
            .map(ids -> Stream.of(ids.split(",", -1)).distinct().map(id -> find(all, id)).toList())
            .orElse(all);
    int size =
        Math.min(
            named.size(),
            options.atLeast(1, "sample", options.quick() ? QUICK_CONVERSATIONS : named.size()));
    return IntStream.range(0, size)
        .mapToObj(i -> named.get((int) ((long) i * named.size() / size)))
        .toList();
  }

  private static RecordedConversation find(List<RecordedConversation> all, String id) {
    return all.stream()
        .filter(it -> it.id().equals(id))
        .findFirst()
        .orElseThrow(
            () ->
                new BenchmarkUsageException(
                    "There is no conversation '%s'. --only takes IDs such as '%s'."
                        .formatted(id, ConversationsReport.printable(all.getFirst().id()))));
  }

  private static Set<String> reads(List<RecordedConversation> all, BenchmarkOptions options) {
    List<Call> calls = all.stream().flatMap(RecordedConversation::calls).toList();
    Set<String> reads =
        calls.stream()
            .filter(it -> !it.failed())
            .map(Call::tool)
            .collect(Collectors.toCollection(TreeSet::new));
    calls.stream().filter(Call::labelled).map(Call::tool).forEach(reads::remove);
    if (options.flag("writes")) {
      List<String> tools =
          all.stream().flatMap(it -> it.domain().tools().keySet().stream()).distinct().toList();
      options.someOf("writes", tools).forEach(reads::remove);
    }
    return reads;
  }
}
