package io.signalbox.runtime.run.claim;

import io.signalbox.engine.run.action.ActionQuery;
import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.engine.run.action.ActionRow.Delivery;
import io.signalbox.engine.run.action.ActionRow.Report;
import io.signalbox.engine.run.action.McpReceipt;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.action.McpRequestLog;
import io.signalbox.protocol.action.McpRequestQueue;
import io.signalbox.protocol.mcp.McpRunIds;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides how the responses to MCP clients change the record of actions. A request without an
 * action of its own gets a row if it calls an agent or a workflow, or if it has to be repeated for
 * its result. That row follows the same rules, and is deleted with its run.
 */
public record McpRequestRecorder(Rows rows, InstantSource clock) implements McpRequestLog {
  private static final Duration LONGEST_OVERLAP = Duration.ofDays(1);

  /** The stored rows. Each method is one transaction. */
  public interface Rows {
    /** Returns the keyed digest of a request's key. */
    String digest(String key);

    /**
     * Chooses among the rows of requests and the invited actions that the query's call may be owed,
     * and stores the claim if none is chosen.
     */
    Optional<ActionRow> findOrClaim(
        String tenant,
        ActionQuery.Owed query,
        Function<List<ActionRow>, Optional<ActionRow>> choose,
        Optional<ActionRow> claim);

    /** Replaces the rows of a request and of all requests of which its response tells. */
    void change(RunId request, UnaryOperator<List<ActionRow>> change);

    /**
     * Returns the current rows of a call's conversation and tool: that of its run, and the newest
     * ones since this time, newest first.
     */
    List<ActionRow> findSince(String tenant, ActionRow.Call call, Instant since);

    /**
     * Returns the current rows of the newest actions since this one, of any caller, that have its
     * tool, other arguments and no other identity.
     */
    List<ActionRow> findDifferentSince(String tenant, ActionRow earlier);

    /** Replaces the queue of the requests with this digest, and returns it. */
    McpRequestQueue changeQueue(
        String tenant, String digest, UnaryOperator<McpRequestQueue> change);

    /** Replaces the queue in which this request has a place, if there is one. */
    void changeQueueOf(RunId request, UnaryOperator<McpRequestQueue> change);

    /** Passes on the run to which release 0.5 invited this request, if any, and then forgets it. */
    default void takeOldInvitation(Request request, Consumer<String> invite) {}
  }

  @Override
  public Optional<Earlier> begin(Request request, boolean onlyEqual) {
    rows.takeOldInvitation(request, it -> invite(request, it));
    ActionRow own = rowOf(request, request.run().id());
    var query = new ActionQuery.Owed(own.call());
    Optional<String> invitation = Optional.of(own.call().content().arguments());
    Predicate<ActionRow> isInvited =
        it ->
            query.concerns(it)
                && it.delivery().report() != Report.REPORTED
                && it.delivery().receipt().invitation().equals(invitation);
    Comparator<ActionRow> closeness =
        Comparator.comparing(isInvited::test)
            .thenComparing(query::isEqual)
            .thenComparing(query::isOwnSession)
            .thenComparing(it -> it.progress().at());
    Predicate<ActionRow> isCandidate =
        isInvited.or(
            it ->
                request.indirect()
                    && it.isRequest()
                    && query.isOwed(it)
                    && (!onlyEqual || query.isEqual(it)));
    ActionRow offered = own.with(own.delivery().offering(request.run().id(), ActionNews.RESULT));
    return rows.findOrClaim(
            request.run().tenant(),
            query,
            found -> found.stream().filter(isCandidate).max(closeness),
            Optional.of(offered).filter(_ -> request.indirect()))
        .map(
            it ->
                new Earlier(
                    it.call().request(),
                    it.progress().at(),
                    isInvited.test(it) || query.isEqual(it),
                    isInvited.test(it) ? Requester.INVITED : requesterOf(it.delivery())));
  }

  @Override
  public McpRequestQueue changeQueue(Request request, UnaryOperator<McpRequestQueue> change) {
    return rows.changeQueue(request.run().tenant(), rows.digest(request.key()), change);
  }

  @Override
  public List<String> findLaterWrites(
      Request request, RunView earlier, BiPredicate<String, Instant> outlasted) {
    Instant since = earlier.startedAt().minus(LONGEST_OVERLAP);
    List<ActionRow> writes =
        rows.findSince(request.run().tenant(), rowOf(request, earlier.id()).call(), since).stream()
            .filter(it -> request.indirect() || it.mayTakeEffect())
            .toList();
    return writes.stream()
        .filter(it -> isOf(it, earlier.id()))
        .limit(1)
        .flatMap(
            own ->
                Stream.concat(writes.stream(), findWritesOfOthers(request, own))
                    .filter(it -> mayUndo(it, own, earlier, outlasted)))
        .map(it -> it.call().request())
        .toList();
  }

  /**
   * A session that did not make the earlier call may want its effect now, whoever has undone it.
   */
  private Stream<ActionRow> findWritesOfOthers(Request request, ActionRow earlier) {
    if (earlier.isRequest()
        || McpRunIds.isSameSession(request.run().id(), earlier.call().request())) {
      return Stream.empty();
    }
    return rows.findDifferentSince(request.run().tenant(), earlier).stream()
        .filter(it -> !it.call().conversation().equals(earlier.call().conversation()))
        .filter(it -> it.mayTakeEffect() && it.progress().cleared());
  }

  /**
   * Approvers can release calls in any order, so a call that was sent counts from that time. The
   * row of a whole request does not have that time, so its end counts.
   */
  private static boolean mayUndo(
      ActionRow row, ActionRow earlier, RunView run, BiPredicate<String, Instant> outlasted) {
    var query = new ActionQuery.Owed(earlier.call());
    if (query.isEqual(row) || query.hasOtherIdentity(row)) {
      return false;
    }
    boolean wasSent = row.progress().cleared();
    if (!row.progress().at().isBefore(wasSent ? earlier.progress().at() : run.startedAt())) {
      return true;
    }
    Instant effect = earlier.isRequest() ? run.endedAt().orElseThrow() : earlier.progress().at();
    return (wasSent || row.isRequest()) && outlasted.test(row.call().request(), effect);
  }

  private static Requester requesterOf(Delivery delivery) {
    if (delivery.report() != Report.PENDING) {
      return Requester.GONE;
    }
    return delivery.receipt().offer().isPresent() ? Requester.WAITING : Requester.POLLING;
  }

  /** The state of a request's row is one that no rule counts. */
  private ActionRow rowOf(Request request, String run) {
    var content =
        new ActionRow.Content(rows.digest(request.key()), Optional.empty(), Optional.empty());
    var conversation = Optional.of(ActionScope.ofMcpCaller(request.owner()));
    return new ActionRow(
        new ActionRow.Call(
            run, 0, request.tool(), "", request.owner(), run, conversation, List.of(), content),
        new ActionRow.Progress(Optional.of(CallState.WITHDRAWN), clock.instant(), false, false),
        new Delivery(Report.PENDING, Optional.empty(), false));
  }

  @Override
  public void dismiss(RunId earlier) {
    rows.change(
        earlier,
        all ->
            all.stream()
                .filter(it -> !(it.isRequest() && isOf(it, earlier.id())))
                .map(it -> isOf(it, earlier.id()) ? withInvitation(it, Optional.empty()) : it)
                .toList());
  }

  @Override
  public void offer(RunId request, String earlier, ActionNews news) {
    Predicate<ActionRow> isTold =
        it ->
            isOf(it, earlier)
                && it.delivery().report() != Report.REPORTED
                && requesterOf(it.delivery()) != Requester.POLLING;
    UnaryOperator<ActionRow> offer =
        it -> isTold.test(it) ? it.with(it.delivery().offering(request.id(), news)) : it;
    rows.change(new RunId(request.tenant(), earlier), all -> all.stream().map(offer).toList());
  }

  @Override
  public void invite(Request request, String run) {
    ActionRow substitute = rowOf(request, run);
    Optional<String> invitation = Optional.of(substitute.call().content().arguments());
    Predicate<ActionRow> isCall =
        it -> it.call().run().equals(run) && (it.isRequest() || !request.indirect());
    rows.change(
        new RunId(request.run().tenant(), run),
        all ->
            Stream.concat(
                    all.stream(), Stream.of(substitute).filter(_ -> all.stream().noneMatch(isCall)))
                .map(it -> it.with(withoutOffer(missed(it, run), request.run().id())))
                .map(it -> isCall.test(it) ? withInvitation(it, invitation) : it)
                .toList());
  }

  @Override
  public void end(RunId request, Ending ending) {
    String run = request.id();
    rows.change(
        request, all -> all.stream().map(it -> it.with(ended(it, run, ending, all))).toList());
    rows.changeQueueOf(request, it -> it.after(run, ending));
  }

  private Delivery ended(ActionRow it, String run, Ending ending, List<ActionRow> all) {
    return switch (ending) {
      case RECEIVED -> received(it, run, all);
      case DEFERRED -> isOf(it, run) ? withoutOffer(it.delivery(), run) : it.delivery();
      case DISCONNECTED -> missed(it, run);
      case ABANDONED -> abandoned(it, run);
    };
  }

  /**
   * The late result of a whole request also covers the actions that it has made since the offer.
   */
  private Delivery received(ActionRow row, String run, List<ActionRow> all) {
    Stream<ActionRow> whole =
        all.stream()
            .filter(it -> it.isRequest() && isOf(row, it.call().run()))
            .filter(it -> it.delivery().report() != Report.PENDING);
    return Stream.concat(Stream.of(row), whole)
        .flatMap(it -> it.delivery().receipt().newsOf(run).stream())
        .findFirst()
        .map(row.delivery()::after)
        .map(it -> it.with(it.receipt().withToldAt(clock.instant())))
        .orElse(row.delivery());
  }

  private static Delivery missed(ActionRow row, String run) {
    Delivery delivery = row.delivery();
    return isOf(row, run) && delivery.report() == Report.PENDING
        ? delivery.with(Report.UNREPORTED)
        : delivery;
  }

  /** A cancellation may have crossed the response, so this also takes back a receipt. */
  private static Delivery abandoned(ActionRow row, String run) {
    Delivery delivery = missed(row, run);
    McpReceipt receipt = delivery.receipt();
    if (isOf(row, run) && receipt.offer().isEmpty() && delivery.report() == Report.REPORTED) {
      return delivery.with(Report.UNREPORTED);
    }
    return switch (receipt.newsOf(run).orElse(ActionNews.NONE)) {
      case NONE -> delivery;
      case PROGRESS, OUTCOME, RESULT -> withoutOffer(delivery, run).with(Report.UNREPORTED);
      case RESULT_ELSEWHERE ->
          delivery.with(receipt.withToldElsewhere(false)).offering(run, ActionNews.NONE);
    };
  }

  private static Delivery withoutOffer(Delivery delivery, String run) {
    McpReceipt receipt = delivery.receipt();
    return delivery.with(receipt.withOffer(receipt.offer().filter(it -> !it.run().equals(run))));
  }

  private static ActionRow withInvitation(ActionRow row, Optional<String> invitation) {
    return row.with(row.delivery().with(row.delivery().receipt().withInvitation(invitation)));
  }

  private static boolean isOf(ActionRow row, String request) {
    return row.call().request().equals(request);
  }
}
