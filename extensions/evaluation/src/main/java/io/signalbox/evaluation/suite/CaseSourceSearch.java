package io.signalbox.evaluation.suite;

import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.JobIds;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.view.Views;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the newest jobs, crew runs, sessions or threads that match a search. Methods block. */
public record CaseSourceSearch(ModuleClients modules, CallLog callLog, ReplayStore replays) {
  /** Replays are left out of each page, so a search reads at most this many pages. */
  private static final int MAX_PAGES = 40;

  private static final int PAGE_SIZE = CaseSaver.MAX_SOURCES;

  /** The conditions of a search. */
  record Query(
      Map<String, String> conditions, Optional<Instant> from, Optional<Instant> to, int limit) {
    static Query read(JsonFieldReader fields) {
      Map<String, String> conditions = new HashMap<>();
      Stream.of("label", "q", "status", "crew", "agent", "caller")
          .forEach(name -> fields.text(name).ifPresent(it -> conditions.put(name, it)));
      var from = fields.time("from");
      var to = fields.time("to");
      int limit = fields.integer("limit", 50, 1, CaseSaver.MAX_SOURCES);
      Query query = new Query(conditions, from, to, limit);
      if (query.get("label").filter(it -> it.indexOf('=') < 1).isPresent()) {
        fields.addError("label", "must be of the form key=value");
      }
      boolean hasOthers =
          conditions.size() > 1 || query.from().isPresent() || query.to().isPresent();
      Stream.of("agent", "caller")
          .filter(it -> hasOthers && conditions.containsKey(it))
          .forEach(it -> fields.addError(it, "can only be combined with limit"));
      return query;
    }

    Optional<String> get(String name) {
      return Optional.ofNullable(conditions.get(name));
    }
  }

  /** A source, and for a session the owner whose session the name means. */
  record Match(SuiteCase.Source source, Optional<Owner> owner) {}

  List<Match> find(ApiCall call, Query query) {
    String permission =
        query.get("agent").isPresent()
            ? "agent:read"
            : query.get("caller").isPresent() ? "thread:read" : "run:read";
    if (!call.caller().rights().allowsInAllNamespaces(permission)) {
      throw ProblemException.notPermitted(
          permission, "This search needs the permission " + permission + " in every namespace.");
    }
    if (query.get("agent").isPresent()) {
      return findSessions(call, query.get("agent").get(), query.limit());
    }
    List<SuiteCase.Source> found =
        query.get("caller").isPresent()
            ? findThreads(call, query, CallLog.Visibility.of(call.caller(), permission))
            : findRuns(call, query);
    return found.stream().map(it -> new Match(it, Optional.empty())).toList();
  }

  private List<SuiteCase.Source> findThreads(
      ApiCall call, Query query, CallLog.Visibility visibility) {
    var filter = CallLog.CallFilter.of(Map.of("key", query.get("caller").orElseThrow()));
    return pages(
            at -> callLog.listThreads(visibility, filter, new CallLog.PageRequest(PAGE_SIZE, at)),
            page -> page.nextCursor())
        .flatMap(page -> page.items().stream())
        .filter(it -> !isReplay(call, it.path("name").asText()))
        .limit(query.limit())
        .map(it -> new SuiteCase.Source(SuiteCase.Source.THREAD, it.path("id").asText()))
        .toList();
  }

  /** A job's thread has the job's name. */
  private boolean isReplay(ApiCall call, String thread) {
    return EvaluationRuns.isReserved(thread)
        || (thread.length() <= JobService.MAX_NAME_LENGTH
            && replays.exists(JobIds.of(call, thread)));
  }

  /**
   * Finds the sessions of the owner that the request names. Without one, it finds those that the
   * caller reaches by name, and the chats of services' customers that the caller may read.
   */
  private List<Match> findSessions(ApiCall call, String agent, int limit) {
    Optional<Owner> named = SessionLocator.findNamedOwner(call);
    Visibility visible = SessionLocator.visibility(call);
    Optional<Owner> own = Optional.of(call.caller().owner()).filter(_ -> !visible.ignoresOwners());
    List<Views.SessionRow> found =
        listSessions(call, agent, visible, named.or(() -> own), limit, _ -> true);
    if (named.isEmpty()) {
      // Without separation, a list has only the sessions of others that have plain names.
      Visibility wide =
          visible.ignoresOwners()
              ? new Visibility(visible.caller(), Set.of(), Set.of(), Visibility.Reach.AUDITOR)
              : visible;
      Predicate<Owner> isReadable =
          it ->
              it.endUser().isPresent()
                  && !it.isPerson()
                  && wide.accessTo(it).allows(AccessLevel.READ);
      found.addAll(listSessions(call, agent, wide, Optional.empty(), limit, isReadable));
    }
    return found.stream()
        .distinct()
        .sorted(Comparator.comparing(Views.SessionRow::lastAt).reversed())
        .limit(limit)
        .map(
            it ->
                new Match(
                    new SuiteCase.Source(SuiteCase.Source.SESSION, agent + "/" + it.session()),
                    Optional.of(it.owner())))
        .toList();
  }

  private List<Views.SessionRow> listSessions(
      ApiCall call,
      String agent,
      Visibility visibility,
      Optional<Owner> owner,
      int limit,
      Predicate<Owner> wanted) {
    var filter = new Views.SessionFilter(call.tenant(), visibility, agent, owner, false);
    List<Views.SessionRow> found = new ArrayList<>();
    Optional<String> next = Optional.empty();
    for (int page = 0;
        page < MAX_PAGES && found.size() < limit && (page == 0 || next.isPresent());
        page++) {
      var sessions = Blocking.await(modules.views().listSessions(filter, PAGE_SIZE, next));
      sessions.items().stream().filter(it -> wanted.test(it.owner())).forEach(found::add);
      next = sessions.nextCursor();
    }
    return found;
  }

  private List<SuiteCase.Source> findRuns(ApiCall call, Query query) {
    boolean isOfCrew = query.get("crew").isPresent();
    var filter =
        new Views.RunFilter(
            call.tenant(),
            call.visibility(),
            query.get("status"),
            Optional.of(isOfCrew ? InternalTools.CREWS : MessageOrigin.SYSTEM_NAMESPACE),
            Optional.of(query.get("crew").orElse(JobRequest.JOB)),
            query.get("label"),
            query.get("q"),
            query.from(),
            query.to(),
            Optional.empty(),
            false,
            true,
            Optional.empty());
    return pages(
            at -> Blocking.await(modules.views().listRuns(filter, PAGE_SIZE, at)),
            Views.Page::nextCursor)
        .flatMap(page -> page.items().stream())
        .filter(it -> !it.labels().containsKey(ReplayMode.LABEL))
        .limit(query.limit())
        .map(it -> new SuiteCase.Source(SuiteCase.Source.RUN, it.id()))
        .toList();
  }

  /** Returns the first pages of a list. A page is read only when the stream needs it. */
  private static <P> Stream<P> pages(
      Function<Optional<String>, P> read, Function<P, Optional<String>> cursor) {
    return Stream.iterate(
            Optional.of(read.apply(Optional.empty())),
            Optional::isPresent,
            page -> page.flatMap(cursor).map(Optional::of).map(read))
        .limit(MAX_PAGES)
        .map(Optional::orElseThrow);
  }
}
