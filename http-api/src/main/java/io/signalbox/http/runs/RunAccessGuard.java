package io.signalbox.http.runs;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.run.RunView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Checks the namespace and the owner of the run that a request names. A run that the caller may not
 * read is reported as missing.
 */
public record RunAccessGuard(ModuleClients modules) {

  /** Returns the request for a route below {@code /v1/runs/ID}, if the caller may make it. */
  CompletionStage<ApiCall> check(ApiCall call) {
    if (call.visibility().ignoresOwners() && NamespaceScopeGuard.isAllowedEverywhere(call)) {
      return CompletableFuture.completedStage(call);
    }
    String id = call.path("id");
    return checkRun(call, id)
        .exceptionallyCompose(
            failure ->
                JobIds.findAlias(call, id)
                    .filter(_ -> ProblemException.hasStatus(404, failure))
                    .map(own -> checkRun(call, own.id()))
                    .orElseGet(() -> CompletableFuture.failedStage(failure)));
  }

  private CompletionStage<ApiCall> checkRun(ApiCall call, String id) {
    Map<String, String> path = new HashMap<>(call.path());
    path.put("id", id);
    AccessLevel needed = neededFor(call.endpoint().owners());
    return find(call, id)
        .thenApply(
            run -> {
              if (!NamespaceScopeGuard.canSee(call, run.namespace())) {
                throw missing(call.path("id"));
              }
              call.require(run.owner(), needed, "run", id, () -> missing(call.path("id")));
              return call.withPath(path);
            });
  }

  private static AccessLevel neededFor(OwnerRule rule) {
    return rule == OwnerRule.RUN_READ
        ? AccessLevel.READ
        : rule == OwnerRule.RUN_CONTROL ? AccessLevel.CONTROL : AccessLevel.FULL;
  }

  /** The properties of a run that decide who reaches it. */
  public record Origin(String namespace, Owner owner) {}

  /**
   * Asks the run, or the list of runs if the run does not answer, because a damaged run can still
   * be diagnosed and deleted. The reason for a failure is not told, because it can name other
   * people.
   */
  public CompletionStage<Origin> find(ApiCall call, String id) {
    Function<Throwable, ProblemException> toProblem =
        failure ->
            ProblemException.hasStatus(404, failure)
                ? missing(call.path().getOrDefault("id", id))
                : ProblemMapper.toProblem(failure);
    var view = modules.runs().get(new RunId(call.tenant(), id));
    return view.thenCompose(
            run -> {
              Origin stated = new Origin(run.workflow().namespace(), run.ownerOrAdministrators());
              return run.owner().isPresent()
                  ? CompletableFuture.completedStage(stated)
                  : findListed(call, id).thenApply(it -> it.orElse(stated));
            })
        .exceptionallyCompose(
            e -> findListed(call, id).thenApply(it -> it.orElseThrow(() -> toProblem.apply(e))));
  }

  private CompletionStage<Optional<Origin>> findListed(ApiCall call, String id) {
    var listed = modules.views().findNamespaces(call.tenant(), List.of(id));
    return listed.thenApply(
        found -> {
          Owner owner = found.owners().getOrDefault(id, Owner.ADMINISTRATORS);
          return Optional.ofNullable(found.workflows().get(id))
              .map(it -> new Origin(it.namespace(), owner));
        });
  }

  /** Returns whether a run that the caller's principal started is also visible for its end user. */
  public static boolean isOfEndUser(ApiCall call, RunView run) {
    return run.owner()
        .map(it -> call.visibility().accessTo(it).allows(AccessLevel.READ))
        .orElse(true);
  }

  /** Returns the problem for a run that does not exist for the caller. */
  public static ProblemException missing(String id) {
    return ProblemException.notFound("There is no run " + id + ".")
        .withCode(ErrorCode.RUN_NOT_FOUND);
  }
}
