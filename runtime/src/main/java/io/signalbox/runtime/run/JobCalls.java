package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.job.Want;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Matches a request to one of a job's calls (decision 28). A tool call is identified by its
 * arguments and by how often the preceding model responses have seen its result. All methods are
 * pure.
 *
 * @param all the job's calls, oldest first
 */
record JobCalls(RunState state, List<Activation> all) {
  private static final String AFTER = "after";
  private static final String SHOWN = "shown";

  static JobCalls of(RunState state, Activation job) {
    return new JobCalls(state, job.children().stream().map(state::get).toList());
  }

  /** Returns the newest call with that name. */
  Optional<Activation> named(String call) {
    return all.reversed().stream()
        .filter(it -> it.asked().orElseThrow().callId().equals(call))
        .findFirst();
  }

  static boolean failed(Activation a) {
    return a.work() instanceof Work.Returned(Outcome.Failed _);
  }

  private static Told told(Activation a) {
    return JobFacts.told(a).orElseThrow();
  }

  /** Returns the model calls, most recently requested first. */
  private Stream<Activation> replies() {
    return all.stream()
        .filter(it -> told(it).about().has(AFTER))
        .sorted(Comparator.comparingLong(it -> -told(it).last()));
  }

  private static List<Want> wants(Activation reply) {
    return reply.work() instanceof Work.Returned(Outcome.Succeeded ok)
        ? Want.in(ok.result().at(Chat.MESSAGE))
        : List.of();
  }

  /**
   * Returns the response that a transcript continues from (0 for none), and what the transcript
   * shows for each of that response's tool calls.
   */
  JsonNode about(List<JobWish.Seen> shown) {
    ObjectNode about = Json.object().put(AFTER, 0);
    if (shown.isEmpty()) {
      return about;
    }
    JobWish.Seen last = shown.getLast();
    // Some clients rewrite the arguments, and some rewrite the ids.
    wanting(it -> it.id().equals(last.id()) && it.print().equals(last.print()))
        .or(() -> wanting(it -> it.id().equals(last.id())))
        .or(() -> wanting(it -> it.print().equals(last.print())))
        .ifPresent(
            reply ->
                about
                    .put(AFTER, reply.id())
                    .set(
                        SHOWN,
                        Json.tree(
                            wants(reply).stream()
                                .map(it -> showing(shown.reversed(), it))
                                .toList())));
    return about;
  }

  private Optional<Activation> wanting(Predicate<Want> which) {
    return replies().filter(it -> wants(it).stream().anyMatch(which)).findFirst();
  }

  private static JobWish.Showing showing(List<JobWish.Seen> newestFirst, Want want) {
    String print = want.print();
    return Stream.concat(
            newestFirst.stream().filter(it -> it.id().equals(want.id())),
            newestFirst.stream().filter(it -> it.print().equals(print)))
        .findFirst()
        .map(JobWish.Seen::shows)
        .orElse(JobWish.Showing.NOTHING);
  }

  /** A tool call of an earlier response, and the kind of result that the model saw. */
  private record Step(Want want, JobWish.Showing shows) {}

  /** Returns the steps that led to a response, oldest first. */
  private List<Step> before(Activation reply) {
    List<Step> steps = new ArrayList<>();
    JsonNode about = told(reply).about();
    while (about.path(AFTER).asLong() > 0) {
      Activation earlier = state.get(about.get(AFTER).asLong());
      List<Want> wants = wants(earlier);
      for (int i = wants.size() - 1; i >= 0; i--) {
        steps.add(
            new Step(wants.get(i), JobWish.Showing.valueOf(about.path(SHOWN).path(i).asText())));
      }
      about = told(earlier).about();
    }
    return steps.reversed();
  }

  /**
   * Returns the name of the call that the request refers to. The job may not have that call yet.
   */
  String meant(JobWish.Tool wish, boolean reads) {
    String stem = Prints.of(Json.object().set(wish.tool(), wish.arguments())) + ".";
    if (wish.key().isPresent()) {
      return stem + Prints.of(TextNode.valueOf(wish.key().get()));
    }
    return wanting(it -> it.fits(wish.called(), wish.arguments()))
        .map(reply -> wanted(stem, reply, wish, reads))
        .or(() -> open(stem).findFirst())
        // The model requested the tool in plain text. Reading again after each response is
        // harmless.
        .orElseGet(
            () ->
                stem
                    + (reads ? "r" + replies().findFirst().map(Activation::id).orElse(0L) : "0.0"));
  }

  private Stream<String> open(String stem) {
    return all.stream()
        .filter(Hops::open)
        .map(it -> it.asked().orElseThrow().callId())
        .filter(it -> it.startsWith(stem));
  }

  private static Want closest(Activation reply, JobWish.Tool wish) {
    return wants(reply).stream()
        .filter(it -> it.fits(wish.called(), wish.arguments()))
        .min(
            Comparator.<Want>comparingInt(it -> -it.arguments().size())
                .thenComparingInt(it -> it.name().length()))
        .orElseThrow();
  }

  private String wanted(String stem, Activation reply, JobWish.Tool wish, boolean reads) {
    List<Want> wants = wants(reply);
    Want closest = closest(reply, wish);
    String print = closest.print();
    int results = 0;
    int failures = 0;
    for (Step step : before(reply)) {
      if (step.want().name().equals(closest.name()) && step.want().print().equals(print)) {
        switch (step.shows()) {
          case RESULT -> {
            results++;
            failures = 0;
          }
          case FAILURE -> failures++;
          case NOTHING -> {}
        }
      }
    }
    List<String> names = new ArrayList<>();
    for (Want want : wants) {
      if (want.print().equals(print)) {
        names.add(unspent(stem + (results + names.size()), failures, reads));
      }
    }
    long since = told(reply).last();
    Optional<String> unasked =
        names.stream()
            .filter(it -> named(it).filter(call -> told(call).last() > since).isEmpty())
            .findFirst();
    // Whatever the transcript says, the client cannot have seen the result of a call that is still
    // open.

    return unasked
        .filter(it -> named(it).isPresent())
        .or(() -> open(stem).filter(it -> unasked.isEmpty() || !names.contains(it)).findFirst())
        .or(() -> unasked)
        .orElseGet(names::getLast);
  }

  /**
   * A failure that the agent saw only leads to a new attempt if the journal has it too, or if the
   * tool is read-only.
   */
  private String unspent(String name, int failures, boolean reads) {
    int tries = 0;
    while (tries < failures
        && named(name + "." + tries)
            .filter(it -> failed(it) || (reads && !Hops.open(it)))
            .isPresent()) {
      tries++;
    }
    return name + "." + tries;
  }

  /**
   * Returns the calls of the same tool that may have taken effect and that neither the model nor
   * the process has seen.
   */
  List<Activation> unheard(JobWish.Tool wish, String process) {
    List<Activation> others =
        all.stream()
            .filter(
                it ->
                    it.asked().orElseThrow().tool().equals(wish.tool())
                        && !failed(it)
                        && !told(it).to(process))
            .toList();
    if (others.isEmpty()
        || wish.key().isPresent()
        || (process.isEmpty() && replies().findAny().isEmpty())) {
      return List.of();
    }
    List<Want> known =
        wanting(it -> it.fits(wish.called(), wish.arguments())).stream()
            .flatMap(
                reply -> {
                  String name = closest(reply, wish).name();
                  return Stream.concat(
                          wants(reply).stream(), before(reply).stream().map(Step::want))
                      .filter(it -> it.name().equals(name));
                })
            .toList();
    Set<JsonNode> exact = known.stream().map(Want::arguments).collect(Collectors.toSet());

    return others.stream()
        .filter(
            it -> {
              JsonNode sent = it.asked().orElseThrow().arguments();
              return !exact.contains(sent)
                  && known.stream().noneMatch(want -> want.fits(wish.called(), sent));
            })
        .toList();
  }

  /**
   * Returns whether an older process has sent a request since this one arrived. One process may
   * have several MCP sessions, so sessions only count as two processes if both requested the same
   * call.
   */
  boolean isSecond(String process) {
    if (process.isEmpty()) {
      return false;
    }
    Map<String, LongSummaryStatistics> spoke =
        all.stream()
            .flatMap(it -> told(it).requests().stream())
            .collect(
                Collectors.groupingBy(
                    Told.Request::process, Collectors.summarizingLong(Told.Request::seq)));
    LongSummaryStatistics own = spoke.get(process);
    return own != null
        && spoke.entrySet().stream()
            .filter(
                it ->
                    it.getValue().getMin() < own.getMin() && it.getValue().getMax() > own.getMin())
            .map(Map.Entry::getKey)
            .anyMatch(
                other ->
                    (other.startsWith(JobWish.PROCESS) && process.startsWith(JobWish.PROCESS))
                        || all.stream().anyMatch(it -> told(it).to(other) && told(it).to(process)));
  }
}
