package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.recording.RecordingLoader;
import io.signalbox.evaluation.store.NewSuiteCase;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.evaluation.suite.CaseSourceSearch.Match;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.SessionRecording;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.thread.CallLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Saves jobs, threads, sessions and runs as cases. Methods block. */
public record CaseSaver(SuiteAccess access, CaseSourceSearch search, RecordingLoader recordings) {
  static final int MAX_SOURCES = 500;

  /** Such a name is a file name on every system, and reveals no address. */
  private static final Pattern PLAIN_NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,79}");

  private static final Pattern GENERATED_ID = Pattern.compile("[0-9a-f-]{32,36}");

  private record Saved(SuiteCase stored, List<String> warnings) {}

  ApiResponse save(ApiCall call) {
    String suite = ResourceNames.requireValid("suite", call.path("name"));
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    TextRules rules =
        fields.optionalObject("newSuite").map(TextRules.NONE::edited).orElse(TextRules.NONE);
    List<Match> sources = readSources(call, fields);
    access.requireChangeable(call, suite);
    ObjectNode result = Json.object();
    ArrayNode added = result.putArray("added");
    ArrayNode skipped = result.putArray("skipped");
    ArrayNode warnings = result.putArray("warnings");
    List<ProblemException> problems = new ArrayList<>();
    for (Match source : sources) {
      try {
        Saved saved = save(call, suite, rules, source);
        added.add(Json.tree(saved.stored()));
        saved
            .warnings()
            .forEach(
                it -> warnings.addObject().put("case", saved.stored().name()).put("detail", it));
      } catch (ProblemException | RefusalException e) {
        ProblemException problem = ProblemMapper.toProblem(e);
        if (problem.status() >= 500) {
          throw problem;
        }
        problems.add(problem);
        var entry = skipped.addObject().put("code", problem.errorCodeId());
        entry.put("detail", problem.detail()).set("source", Json.tree(source.source()));
      }
    }
    if (added.isEmpty()) {
      throw problems.getFirst().withMember("skipped", skipped);
    }
    return ApiResponse.ok(result);
  }

  private List<Match> readSources(ApiCall call, JsonFieldReader fields) {
    Optional<Owner> owner = SessionLocator.findNamedOwner(call);
    Set<Match> sources = new LinkedHashSet<>();
    for (String kind :
        List.of(
            SuiteCase.Source.JOB,
            SuiteCase.Source.THREAD,
            SuiteCase.Source.SESSION,
            SuiteCase.Source.RUN)) {
      fields
          .texts(kind + "s")
          .forEach(it -> sources.add(new Match(new SuiteCase.Source(kind, it), owner)));
    }
    Optional<CaseSourceSearch.Query> query =
        fields.optionalObject("search").map(CaseSourceSearch.Query::read);
    if (sources.size() > MAX_SOURCES || (sources.isEmpty() && query.isEmpty())) {
      fields.addError(
          "jobs",
          "or threads, sessions, runs or search must name from 1 to " + MAX_SOURCES + " sources");
    }
    fields.validate();
    query.ifPresent(it -> sources.addAll(search.find(call, it)));
    if (sources.isEmpty()) {
      throw ProblemException.notFound("The search found nothing to save.");
    }
    return List.copyOf(sources);
  }

  private Saved save(ApiCall call, String suite, TextRules rules, Match match) {
    long start = System.nanoTime();
    SuiteCase.Source asked = match.source();
    SessionRecording recorded = read(call, asked, match.owner());
    Recording recording = recorded.recording();
    requireOwn(call, suite, recording.source());
    if (recording.steps().isEmpty()) {
      throw ProblemException.conflict(
              "The %s '%s' has made no call, so it would test nothing."
                  .formatted(asked.kind(), asked.id()))
          .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
    }
    var source = new SuiteCase.Source(recording.source().kind(), recording.source().id());
    String name = nameOf(source);
    Optional<SuiteCase> existing = access.store().findCase(call.tenant(), suite, name);
    // A case that was saved under its source's ID keeps that name.
    Optional<String> readable =
        existing.isEmpty() ? findReadableName(call, recording) : Optional.empty();
    if (readable.isPresent()) {
      name = readable.get();
      existing = access.store().findCase(call.tenant(), suite, name);
    }
    if (existing
        .filter(
            it -> !it.source().equals(source) && !it.source().kind().equals(SuiteCase.Source.FILE))
        .isPresent()) {
      name = name + "-" + digest(source);
      existing = access.store().findCase(call.tenant(), suite, name);
    }
    CaseContent fresh = CaseContent.of(recording);
    var stored = existing.flatMap(it -> access.store().loadContent(call.tenant(), it.id()));
    Function<CaseContent, CaseContent> refresh =
        it -> new CaseContent(fresh.input(), it.checks(), it.standIns(), fresh.recording());
    CaseContent content = stored.map(CaseContent::fromJson).map(refresh).orElse(fresh);
    Set<String> runs = new LinkedHashSet<>(recording.source().runs());
    runs.addAll(recorded.earlierRuns());
    NewSuiteCase saved = content.toCase(name, source, recording, runs, recorded.earlierSessions());
    access.claim(call, suite);
    var definition = new SuiteStore.Definition("", SuiteCheck.standard(), rules);
    access.store().create(call.tenant(), suite, definition);
    Duration age = Duration.ofNanos(System.nanoTime() - start);
    var added = access.store().saveCase(call.tenant(), Optional.of(suite), saved, age);
    var ofFailure = RecordedFailure.findWarning(recording);
    var ofWait = RecordedWait.findWarning(recording);
    var ofEmptiness = content.findEmptiness(access.find(call, suite));
    return new Saved(
        added, Stream.of(ofFailure, ofWait, ofEmptiness).flatMap(Optional::stream).toList());
  }

  /**
   * A case is a lasting copy that the suite's owners read. Reading the source is therefore enough
   * only for a service's content that stays with its team or with the administrators.
   */
  private void requireOwn(ApiCall call, String suite, Recording.Source source) {
    if (!call.caller().membership().separated()) {
      return;
    }
    Stream<Owner> owners =
        source.kind().equals(SuiteCase.Source.THREAD)
            ? Stream.of(
                RecordingLoader.findThread(search.callLog(), call, source.id())
                    .map(CallLog.Transcript::owner)
                    .orElse(Owner.ADMINISTRATORS))
            : source.runs().stream()
                .map(it -> search.modules().runs().get(new RunId(call.tenant(), it)))
                .map(it -> Blocking.await(it).ownerOrAdministrators());
    var owned =
        Blocking.await(search.modules().owners(call)).find(new ResourceId(ResourceId.SUITE, suite));
    Ownership keeper = owned.orElseGet(() -> Ownership.ofNew(call.caller()));
    Predicate<Owner> staysWithReaders =
        it ->
            !it.isPerson()
                && (keeper.isOfAdministrators()
                    || (it.team().isPresent() && it.team().equals(keeper.owner().team())));
    Function<Owner, AccessLevel> needed =
        it -> staysWithReaders.test(it) ? AccessLevel.READ : AccessLevel.FULL;
    if (!owners.allMatch(it -> call.visibility().accessTo(it).allows(needed.apply(it)))) {
      throw ProblemException.notOwner(
          "You may read the %s '%s', but only its owner may save it as a case. Ask its owner, or save a service's work in a suite of that service's team."
              .formatted(source.kind(), source.id()));
    }
  }

  private SessionRecording read(ApiCall call, SuiteCase.Source source, Optional<Owner> owner) {
    String id = source.id();
    return switch (source.kind()) {
      case SuiteCase.Source.JOB -> SessionRecording.of(recordings.ofJob(call, id));
      case SuiteCase.Source.THREAD -> SessionRecording.of(recordings.ofThread(call, id));
      case SuiteCase.Source.RUN ->
          recordings.ofRunWithHistory(call, ResourceNames.validOrNotFound("run", id));
      default -> {
        int slash = id.indexOf('/');
        if (slash < 0) {
          throw ProblemException.invalid(
              "A session must be named as AGENT/SESSION, not as '" + id + "'.");
        }
        String agent = ResourceNames.validOrNotFound("agent", id.substring(0, slash));
        String session = ResourceNames.validOrNotFound("session", id.substring(slash + 1));
        yield recordings.ofSession(call, owner, agent, session);
      }
    };
  }

  /**
   * Returns the name of a thread, or that of a run's crew or agent with the end of a generated ID.
   */
  private Optional<String> findReadableName(ApiCall call, Recording recording) {
    String id = recording.source().id();
    Optional<String> name =
        switch (recording.source().kind()) {
          case SuiteCase.Source.THREAD ->
              RecordingLoader.findThread(search.callLog(), call, id)
                  .map(it -> it.thread().path("name").textValue());
          case SuiteCase.Source.RUN ->
              Stream.of("name", "agent")
                  .map(it -> recording.input().path(it).asText(""))
                  .filter(it -> !it.isEmpty() && GENERATED_ID.matcher(id).matches())
                  .findFirst()
                  .map(it -> it + "." + id.substring(id.length() - 8));
          default -> Optional.empty();
        };
    return name.map(it -> it.toLowerCase(Locale.ROOT)).filter(PLAIN_NAME.asMatchPredicate());
  }

  private static String nameOf(SuiteCase.Source source) {
    String plain = source.id().replace('/', '.').toLowerCase(Locale.ROOT);
    return PLAIN_NAME.matcher(plain).matches() ? plain : source.kind() + "-" + digest(source);
  }

  static String digest(SuiteCase.Source source) {
    return JsonDigest.of(Json.tree(source)).substring(0, 10);
  }
}
