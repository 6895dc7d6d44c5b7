package io.signalbox.http.rest.ops;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Paging;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.PersonDirectory;
import io.signalbox.protocol.access.TeamNames;
import io.signalbox.protocol.access.Teams;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.CredentialUse;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.view.Views;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the unsafe states of a tenant to its administrators.
 *
 * @param ofNode the states of this node, which concern all tenants and are shown only to operators
 */
public record UnsafeStateRoutes(
    ModuleClients modules,
    PersonDirectory people,
    Supplier<List<UnsafeState>> ofNode,
    CopyFreeze copyFreeze) {
  private static final Logger log = LoggerFactory.getLogger(UnsafeStateRoutes.class);
  private static final int PAGE_SIZE = 200;
  private static final int MAX_ARGUMENTS_LENGTH = 200;
  private static final String HELD = " (held while frozen)";
  private static final String FAULTED_RUNS =
      " The same applies if you retry a run that faulted before the restore.";

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/unsafe-states", this::list)
            .requires("admin:role:read", OwnerRule.HANDLER));
  }

  private ApiResponse list(ApiCall call) {
    List<UnsafeState> states = new ArrayList<>();
    TenantRoles roles = Blocking.await(modules.catalog().roles(call.tenant()));
    if (!roles.hasSafeDefaults()) {
      states.add(
          UnsafeState.of(
              "safe_defaults_off",
              "The safe defaults are off, so the gateway keeps its earlier behaviour. For example, a member can copy a tool without its approvers, and a leaver's grant keeps paying.",
              "Run `signalbox server defaults 0.7`, which first shows what would stop working.",
              List.of()));
    }
    Teams teams = roles.teams();
    if (!teams.separated() && (!teams.defined().isEmpty() || hasKeysOfSeveralTeams(call))) {
      states.add(
          UnsafeState.of(
              "teams_not_separated",
              "Separation is off, so members of different teams can read each other's content, and a team's lists of models and tools do not restrict its keys.",
              "See the effect with `signalbox teams separation teams --dry-run`, and turn it on with `signalbox teams separation teams`.",
              List.of()));
    }
    List<String> unpermitted =
        Blocking.await(modules.catalogFor(call).credentialUses(call.tenant())).stream()
            .filter(CredentialUse::unpermitted)
            .map(it -> "%s %s uses %s".formatted(it.kind(), it.name(), it.credential()))
            .toList();
    if (!unpermitted.isEmpty()) {
      states.add(
          UnsafeState.of(
              "credential_unpermitted",
              "These definitions keep running with a credential, although their authors are not known to have the permission for it.",
              "Review each one. Then save it again as an administrator, grant its author admin:secret:NAME:use, or remove it with `signalbox resources delete KIND NAME`. A workflow needs a new version in place of the listed one.",
              unpermitted));
    }
    List<String> schedules = findSchedulesOfLeavers(call);
    if (!schedules.isEmpty()) {
      String problem = "These schedules still start runs for a person who was offboarded.";
      String remedy =
          "Take each one over with `signalbox workflows schedules adopt NAMESPACE/NAME`, or pause them with `signalbox people offboard PERSON --schedules pause`.";
      states.add(UnsafeState.of("schedule_of_offboarded_person", problem, remedy, schedules));
    }
    if (call.caller().operator()) {
      copyFreeze
          .copy()
          .flatMap(it -> it.isResumed() ? describeResumed(it) : Optional.of(describe(call, it)))
          .ifPresent(states::addFirst);
      states.addAll(ofNode.get());
    }
    return ApiResponse.ok(Map.of("items", states));
  }

  /** Returns nothing once the work from before the copy has ended. */
  private static Optional<UnsafeState> describeResumed(CopyFreeze.Copy copy) {
    List<String> items = new ArrayList<>();
    new TreeMap<>(copy.waitingWrites())
        .forEach(
            (tenant, it) -> items.add("%s: %d write(s) wait for a person".formatted(tenant, it)));
    new TreeMap<>(copy.store().countEarlierRuns())
        .forEach(
            (tenant, it) ->
                items.add("%s: %d earlier run(s) are unfinished".formatted(tenant, it)));
    return Optional.of(
            UnsafeState.of(
                "restored_work",
                "This database was restored, and new work runs normally. The original may have made the next writes of earlier runs, so those writes get unknown outcomes."
                    + FAULTED_RUNS,
                "In each tenant, list the writes with `signalbox runs unresolved`, look them up in the other systems, and report their outcomes with `signalbox runs resolve --from FILE`. Repeat this as the runs reach further writes.",
                items))
        .filter(_ -> !items.isEmpty());
  }

  private UnsafeState describe(ApiCall call, CopyFreeze.Copy copy) {
    CopyFreeze.PendingWork work = copy.store().findPendingWork();
    List<String> items = new ArrayList<>();
    List<String> later = new ArrayList<>();
    for (CopyFreeze.PendingRun run : work.runs()) {
      try {
        var steps =
            copyFreeze.findNextSteps(run.id()).stream().map(it -> describe(call, run, it)).toList();
        if (steps.isEmpty()) {
          later.add("Later: " + run.name() + ", " + run.status());
        } else {
          items.add("At once: " + run.name() + " " + String.join(", and ", steps) + HELD);
        }
      } catch (RuntimeException e) {
        log.warn("Could not find what a release would make run {} do.", run.id(), e);
        items.add("Perhaps at once: " + run.name() + ", which could not be read");
      }
    }
    work.due().forEach(it -> items.add("At once: " + it + HELD));
    work.schedules().forEach(it -> items.add("When due: " + it));
    items.addAll(later);
    String detail =
        copy.describe()
            + " After a resume, the writes of earlier runs get unknown outcomes instead of being sent."
            + FAULTED_RUNS
            + (items.isEmpty()
                ? ""
                : " All work below is held. Each label says when the item continues after the freeze.");
    return new UnsafeState("database_copy", detail, CopyFreeze.REMEDY, items, work.omitted());
  }

  /** An operator sees the runs of all tenants here, but only the content that it may read. */
  private static String describe(
      ApiCall call, CopyFreeze.PendingRun run, CopyFreeze.NextStep step) {
    boolean mayRead =
        run.id().tenant().equals(call.tenant())
            && call.caller().rights().allowsIn(step.namespace(), "run:read")
            && call.visibility().accessTo(step.owner()).allows(AccessLevel.READ)
            && !RunCredentialMask.appliesTo(call);
    if (!mayRead || step.arguments().isEmpty()) {
      return step.action();
    }
    call.noteReading(step.owner(), "run", run.id().id());
    String text = CredentialMasker.mask(step.arguments().get()).toString();
    boolean isLong = text.codePointCount(0, text.length()) > MAX_ARGUMENTS_LENGTH;
    return step.action()
        + " with "
        + (isLong
            ? text.substring(0, text.offsetByCodePoints(0, MAX_ARGUMENTS_LENGTH)) + "..."
            : text);
  }

  private List<String> findSchedulesOfLeavers(ApiCall call) {
    var owners = Blocking.await(modules.owners(call));
    var visible = owners.namesWith(AccessLevel.FULL, call.visibility(), ResourceId.WORKFLOW);
    Map<String, Optional<Person>> known = new HashMap<>();
    Views views = modules.views();
    return Paging.pages(
            it -> Blocking.await(views.listSchedules(call.tenant(), visible, PAGE_SIZE, it)),
            Views.Page::nextCursor)
        .flatMap(it -> it.items().stream())
        .filter(it -> it.pausedAt().isEmpty())
        .flatMap(
            it ->
                it
                    .runsFor()
                    .flatMap(id -> known.computeIfAbsent(id, _ -> people.find(call.tenant(), id)))
                    .filter(person -> person.disabledAt().isPresent())
                    .map(
                        person ->
                            "%s/%s runs for %s"
                                .formatted(
                                    it.workflow().namespace(), it.workflow().name(), person.id()))
                    .stream())
        .toList();
  }

  /** A team that is not defined still exists if it has the key of a service. */
  private boolean hasKeysOfSeveralTeams(ApiCall call) {
    CredentialStore store = modules.access().credentials();
    var teams =
        Paging.pages(
                it -> Blocking.await(store.listKeys(call.tenant(), KeyFilter.all(it))),
                ApiKey.Page::nextCursor)
            .flatMap(it -> it.items().stream())
            .flatMap(it -> TeamNames.of(it.principal()).stream());
    return teams.distinct().limit(2).count() > 1;
  }
}
