package io.signalbox.runtime.run.claim;

import io.signalbox.engine.run.action.ActionRow;
import io.signalbox.engine.run.action.ActionRow.Report;
import io.signalbox.engine.run.action.McpReceipt;
import io.signalbox.engine.run.state.ApprovalEventApplier;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionNews;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.ActionScope;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallDecision;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallSummary;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.CallWait;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.CausedByColumn;
import io.signalbox.runtime.storage.EntityJournalReader;
import io.signalbox.runtime.storage.Sql;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the table {@code action} within one transaction. A row may lag behind its run,
 * so {@link #catchUp} applies the journal rows that it has not seen.
 */
public final class ActionTable {
  /** A claim whose batch is not journalled within this time has been lost. */
  public static final Duration CLAIM_LIFETIME = Duration.ofMinutes(10);

  /** The columns that {@link #read} needs besides {@code id} and {@code at}. */
  public static final String COLUMNS =
      "tenant, run, call, tool, agent, owner, owner_team, end_user, request, conversation, delegates,"
          + " unit, aliases, correction, corrected_by, corrected_at, correction_reason,"
          + " arguments, identity, amount, state, cleared, abandoned, seen_row, claimed_row,"
          + " claimed_state, report, told_in, caused_by, answer_run, answer_news, invitation, told_elsewhere, told_at";

  /** Selects the rows whose stored state is not final. */
  static final String UNSETTLED =
      Stream.of(CallState.values())
          .filter(it -> !it.isFinal())
          .map(it -> "'" + it.text() + "'")
          .collect(Collectors.joining(", ", "(state is null or state in (", "))"));

  /** Selects the rows whose stored state does not rule out an effect. */
  public static final String EFFECTIVE =
      "(state = 'succeeded' or correction is not null or " + UNSETTLED + ")";

  private static final String INSERT =
      """
      insert into action (unit, aliases, tenant, run, call, tool, agent, owner, owner_team, end_user, request,
        conversation, delegates, arguments, identity, amount, state, at, cleared, abandoned,
        seen_row, claimed_row, claimed_state, report, caused_by, answer_run, answer_news, invitation)
      select unit, aliases::text[], tenant, run, call::bigint, tool, agent, owner, owner_team, end_user, request,
        conversation, delegates::bigint[], arguments, identity, amount::numeric, state,
        at::timestamptz, cleared::boolean, abandoned::boolean, seen_row::bigint,
        claimed_row::bigint, claimed_state, report, caused_by::jsonb, answer_run, answer_news, invitation
      from %s as row (unit, aliases, tenant, run, call, tool, agent, owner, owner_team, end_user, request,
        conversation, delegates, arguments, identity, amount, state, at, cleared, abandoned,
        seen_row, claimed_row, claimed_state, report, caused_by, answer_run, answer_news, invitation)
      order by tenant, run, call
      on conflict (tenant, run, call) do update set tool = excluded.tool,
      """;

  /** A claim without a digest of arguments renews a row. Any other replaces a lost claim. */
  private static final String CLAIM =
      INSERT
          + """
          agent = excluded.agent, delegates = excluded.delegates, identity = excluded.identity,
          amount = excluded.amount, claimed_row = excluded.claimed_row,
          claimed_state = excluded.claimed_state, unit = excluded.unit, aliases = excluded.aliases,
          arguments = coalesce(nullif(excluded.arguments, ''), action.arguments),
          at = case when excluded.cleared or excluded.arguments <> '' then excluded.at else action.at end,
          cleared = excluded.cleared or (action.cleared and excluded.arguments = '')
          """;

  private static final String ADVANCE =
      INSERT
          + """
          state = excluded.state, seen_row = excluded.seen_row, abandoned = excluded.abandoned,
          correction = case when excluded.state = action.state then action.correction end,
          at = greatest(action.at, excluded.at), cleared = action.cleared or excluded.cleared
          where action.seen_row < excluded.seen_row
          """;

  private static final String HEADS =
      """
      select wanted.id, j.last_row, case when h.seq_nr = j.last_row then v.status end as status
      from unnest(cast(? as text[])) wanted (id)
      cross join lateral (select max(sequence_number) as last_row from event_journal_live
        where persistence_id = 'run|' || wanted.id) j
      left join lateral (select seq_nr from entity_head
        where persistence_id = 'run|' || wanted.id offset 0) h on true
      left join lateral (select status from run_view where tenant = split_part(wanted.id, '|', 1)
        and id = substr(wanted.id, strpos(wanted.id, '|') + 1) offset 0) v on true
      """;

  private static final int PAGE_SIZE = 200;

  private final Connection connection;
  private final DecryptingRowReader reader;
  private final Map<String, Map<Long, RunEventBatch>> batches = new HashMap<>();

  /**
   * A row as it is stored.
   *
   * @param seenRow the last journal row that it reflects
   * @param claimedRow the journal row for which it was last claimed, with {@code claimedState}
   */
  public record Stored(
      String tenant,
      ActionRow row,
      long seenRow,
      long claimedRow,
      Optional<CallState> claimedState) {
    /** Returns the row after the next journal row of its run. */
    Stored after(RunEventBatch batch) {
      ActionRow next = batch.copiedFrom().isEmpty() ? row.after(batch.facts(), batch.at()) : row;
      return new Stored(tenant, next, seenRow + 1, claimedRow, claimedState);
    }

    /** Returns a row that has caught up, with the state of a claim that is still being written. */
    ActionRow withClaim() {
      boolean isInFlight =
          claimedRow > seenRow && row.progress().at().plus(CLAIM_LIFETIME).isAfter(NodeClock.now());
      return isInFlight ? withState(claimedState).row() : row;
    }

    private Stored withState(Optional<CallState> state) {
      ActionRow.Progress it = row.progress();
      var progress =
          new ActionRow.Progress(state, it.at(), it.cleared(), it.abandoned(), it.correction());
      return with(new ActionRow(row.call(), progress, row.delivery()));
    }

    private Stored with(ActionRow other) {
      return new Stored(tenant, other, seenRow, claimedRow, claimedState);
    }

    private String entity(String run) {
      return tenant + "|" + run;
    }
  }

  /** A run's last journal row, and its status if the views have reached that row. */
  private record Head(long lastRow, Optional<RunStatus> status) {
    static final Head NONE = new Head(0, Optional.empty());
  }

  public ActionTable(Connection connection, ContentKeyStore keys) {
    this.connection = connection;
    this.reader = new DecryptingRowReader(keys, connection);
  }

  /** Returns the rows that the rest of a query selects, as they are stored. */
  public List<Stored> select(String rest, @Nullable Object... parameters) throws SQLException {
    String sql = "select at, %s from action %s".formatted(COLUMNS, rest);
    return Sql.query(connection, sql, ActionTable::read, parameters);
  }

  /** Returns these runs' rows that a condition selects. A join could scan the whole table. */
  List<Stored> selectOfRuns(List<RunId> runs, String condition) throws SQLException {
    return Sql.query(
        connection,
        """
        select a.* from unnest(cast(? as text[]), cast(? as text[])) wanted (tenant, run), lateral (
          select at, %s from action where tenant = wanted.tenant and run = wanted.run and %s offset 0) a
        """
            .formatted(COLUMNS, condition),
        ActionTable::read,
        Sql.column(runs, RunId::tenant),
        Sql.column(runs, RunId::id));
  }

  public static Stored read(ResultSet row) throws SQLException {
    var call =
        new ActionRow.Call(
            row.getString("run"),
            row.getLong("call"),
            row.getString("tool"),
            row.getString("agent"),
            CausedByColumn.readOwner(row),
            row.getString("request"),
            Sql.optionalText(row, "conversation").map(ActionScope::new),
            List.of((Long[]) row.getArray("delegates").getArray()),
            new ActionRow.Content(
                row.getString("arguments"),
                Sql.optionalText(row, "identity"),
                Optional.ofNullable(row.getBigDecimal("amount")),
                Sql.optionalText(row, "unit"),
                row.getArray("aliases") == null ? List.of() : Sql.texts(row, "aliases")));
    var progress =
        new ActionRow.Progress(
            Sql.optionalText(row, "state").map(CallState::parse),
            Sql.instant(row, "at"),
            row.getBoolean("cleared"),
            row.getBoolean("abandoned"),
            ActionCorrector.read(row));
    Report report = Report.valueOf(row.getString("report").toUpperCase(Locale.ROOT));
    var toldIn = Sql.optionalText(row, "told_in");
    var delivery = new ActionRow.Delivery(report, toldIn, false, readReceipt(row));
    return new Stored(
        row.getString("tenant"),
        new ActionRow(call, progress, delivery),
        row.getLong("seen_row"),
        row.getLong("claimed_row"),
        Sql.optionalText(row, "claimed_state").map(CallState::parse));
  }

  private static McpReceipt readReceipt(ResultSet row) throws SQLException {
    Optional<ActionNews> news =
        Sql.optionalText(row, "answer_news")
            .map(it -> ActionNews.valueOf(it.toUpperCase(Locale.ROOT)));
    return new McpReceipt(
        Sql.optionalText(row, "answer_run")
            .flatMap(run -> news.map(it -> new McpReceipt.Offer(run, it))),
        Sql.optionalText(row, "invitation"),
        row.getBoolean("told_elsewhere"),
        Sql.optionalInstant(row, "told_at"));
  }

  /** Returns the rows in the same order, as of the ends of their runs' journals. */
  public List<Stored> catchUp(List<Stored> rows) throws SQLException {
    Map<String, Head> heads = readHeads(rows);
    List<Stored> current = new ArrayList<>();
    for (Stored stored : rows) {
      try {
        current.add(catchUp(stored, heads));
      } catch (RefusalException unreadable) {
        // One damaged run must not stop the others, so its action keeps its last known state.
        current.add(stored.withState(stored.row().progress().state().or(stored::claimedState)));
      }
    }
    return current;
  }

  private Stored catchUp(Stored stored, Map<String, Head> heads) throws SQLException {
    String run = stored.entity(stored.row().call().run());
    long lastRow = stored.row().isOpen() ? heads.getOrDefault(run, Head.NONE).lastRow() : 0;
    Stored next = stored;
    while (next.seenRow() < lastRow) {
      next = next.after(batch(run, next.seenRow() + 1));
    }
    ActionRow row = next.row();
    return row.delivery().report() == Report.REPORTED
        ? next
        : next.with(row.resolve(status(run, heads), status(stored.entity(row.requester()), heads)));
  }

  private Map<String, Head> readHeads(List<Stored> rows) throws SQLException {
    List<String> runs =
        rows.stream()
            .filter(it -> it.row().isOpen() || it.row().delivery().report() != Report.REPORTED)
            .flatMap(it -> Stream.of(it.row().call().run(), it.row().requester()).map(it::entity))
            .distinct()
            .toList();
    Map<String, Head> heads = new HashMap<>();
    if (!runs.isEmpty()) {
      Sql.RowHandler collect =
          row -> {
            var status = Sql.optionalText(row, "status").map(RunStatus::parse);
            heads.put(row.getString("id"), new Head(row.getLong("last_row"), status));
          };
      Sql.forEach(connection, HEADS, collect, runs);
    }
    return heads;
  }

  /** A run without a journal row is about to write its first. */
  private RunStatus status(String run, Map<String, Head> heads) throws SQLException {
    Head head = heads.getOrDefault(run, Head.NONE);
    return head.status().isPresent() || head.lastRow() == 0
        ? head.status().orElse(RunStatus.RUNNING)
        : batch(run, head.lastRow()).status();
  }

  /** Only a guardrail's hold needs content, which says whether its call was executed. */
  private RunEventBatch batch(String run, long number) throws SQLException {
    Map<Long, RunEventBatch> known = batches.computeIfAbsent(run, _ -> new HashMap<>());
    if (!known.containsKey(number)) {
      String id = "run|" + run;
      long next = number;
      for (byte[] payload : EntityJournalReader.readFrom(connection, id, number, PAGE_SIZE)) {
        RunEventBatch batch = reader.readMetadata(id, payload, RunEventBatch.class);
        boolean isHold =
            batch.facts().stream()
                .anyMatch(
                    it ->
                        it instanceof RunEvent.ApprovalRequested r
                            && HoldReason.of(r) == HoldReason.Review.GUARDRAIL);
        known.put(next++, isHold ? reader.readBatch(id, payload, RunEventBatch.class) : batch);
      }
    }
    return Optional.ofNullable(known.get(number))
        .orElseThrow(
            () -> RefusalException.conflict("Row %d of run %s is missing.".formatted(number, run)));
  }

  /** Adds the content from the journals. An action whose run cannot be read is left out. */
  public List<Action.Details> withDetails(String tenant, List<Action> actions) throws SQLException {
    Map<String, Action.Details> found = new HashMap<>();
    for (List<Action> ofRun :
        actions.stream().collect(Collectors.groupingBy(Action::run)).values()) {
      CallTimeline timeline = readTimeline(tenant, ofRun.getFirst().run());
      boolean isSensitive =
          timeline.calls().stream()
              .flatMap(it -> it.all(RunEvent.CallDispatched.class))
              .flatMap(it -> it.event().tool().stream())
              .anyMatch(it -> it.trust().sensitive());
      for (Action action : ofRun) {
        timeline
            .find(action.call())
            .ifPresent(it -> found.put(action.id(), details(action, it, isSensitive)));
      }
    }
    return actions.stream().flatMap(it -> Stream.ofNullable(found.get(it.id()))).toList();
  }

  private CallTimeline readTimeline(String tenant, String run) throws SQLException {
    CallTimeline timeline = new CallTimeline();
    try {
      readJournal(new RunId(tenant, run), timeline::add);
      return timeline;
    } catch (RefusalException unreadable) {
      return new CallTimeline(); // The reader has reported the run, and its row still counts.
    }
  }

  /** Gives each batch of a run to the consumer, oldest first. */
  void readJournal(RunId run, Consumer<RunEventBatch> batches) throws SQLException {
    String id = "run|" + run.text();
    for (long next = 1; ; ) {
      List<byte[]> page = EntityJournalReader.readFrom(connection, id, next, PAGE_SIZE);
      for (byte[] payload : page) {
        batches.accept(reader.readBatch(id, payload, RunEventBatch.class));
      }
      if (page.isEmpty()) {
        return;
      }
      next += page.size();
    }
  }

  /** Returns an action with the content of its call. */
  public static Action.Details details(Action action, CallTimeline.Call call, boolean sensitive) {

    return new Action.Details(
        action,
        call.all(RunEvent.ApprovalDecided.class)
            .flatMap(it -> it.event().arguments().stream())
            .reduce((_, later) -> later)
            .orElse(call.request().event().arguments()),
        call.outcome(),
        call.first(RunEvent.ToolRequested.class).filter(_ -> !action.agent().isEmpty()),
        sensitive,
        call.isAbandonedInFlight(),
        decisionsOn(call));
  }

  /** Their id is 0, because no task execution of the run that reads them has made the call. */
  private static List<CallDecision> decisionsOn(CallTimeline.Call call) {
    List<CallDecision> decisions = new ArrayList<>();
    Optional<ApprovalView> open = Optional.empty();
    for (var recorded : call.all(RunEvent.class).toList()) {
      if (recorded.event() instanceof RunEvent.ApprovalRequested it && it.keptVoters().isEmpty()) {
        open =
            Optional.of(ApprovalEventApplier.requested(it, "", recorded.at()))
                .filter(
                    _ ->
                        it.tool().isPresent()
                            && CallWait.of(it).flatMap(CallWait::result).isEmpty());
        continue;
      }
      if (recorded.event() instanceof RunEvent.ApprovalDecided it && open.isPresent()) {
        ApprovalView shown = open.get();
        decisions.add(
            new CallDecision(
                0,
                "",
                Optional.empty(),
                CallSummary.targetOf(shown.tool().orElseThrow()),
                shown.arguments().orElseGet(Json::object),
                it.arguments(),
                it.vote(),
                shown.approvers(),
                CallWait.approverSources(shown),
                CallState.AWAITING_DECISION.after(it)));
      }
      if (recorded.event() instanceof RunEvent.OfApproval event) {
        open = open.map(it -> ApprovalEventApplier.apply(it, event));
      }
    }
    return decisions;
  }

  /** Stores the claims of the batch that is to become this journal row. */
  void claim(String tenant, List<ActionRow> rows, long journalRow) throws SQLException {
    BulkRows values = new BulkRows();
    for (ActionRow row : rows) {
      var claimed = new Stored(tenant, row, journalRow - 1, journalRow, row.progress().state());
      add(values, claimed, Optional.empty());
    }
    values.execute(connection, CLAIM);
  }

  /** Stores rows that have followed their journals, and adds those that no run has claimed. */
  void advance(Collection<Stored> rows) throws SQLException {
    BulkRows values = new BulkRows();
    rows.forEach(it -> add(values, it, it.row().progress().state()));
    values.execute(connection, ADVANCE);
  }

  private static void add(BulkRows values, Stored stored, Optional<CallState> state) {
    ActionRow.Call call = stored.row().call();
    ActionRow.Progress progress = stored.row().progress();
    McpReceipt receipt = stored.row().delivery().receipt();
    values.add(
        call.content().unit(),
        "{" + String.join(",", call.content().aliases()) + "}",
        stored.tenant(),
        call.run(),
        call.number(),
        call.tool(),
        call.agent(),
        call.owner().principal(),
        call.owner().team(),
        call.owner().endUser(),
        call.request(),
        call.conversation().map(ActionScope::text),
        call.delegates().stream().map(String::valueOf).collect(Collectors.joining(",", "{", "}")),
        call.content().arguments(),
        call.content().identity(),
        call.content().amount().map(BigDecimal::toPlainString),
        state.map(CallState::text),
        progress.at(),
        progress.cleared(),
        progress.abandoned(),
        stored.seenRow(),
        stored.claimedRow(),
        stored.claimedState().map(CallState::text),
        text(stored.row().delivery().report()),
        CausedByColumn.text(call.owner()),
        receipt.offer().map(McpReceipt.Offer::run),
        receipt.offer().map(it -> text(it.news())),
        receipt.invitation());
  }

  /** Stores the offer of a row, and that its requester has gone, so that the notice can count. */
  void setOffer(String tenant, ActionRow row) throws SQLException {
    McpReceipt.Offer offer = row.delivery().receipt().offer().orElseThrow();
    Sql.update(
        connection,
        """
        update action set answer_run = ?, answer_news = ?,
          report = case when report = 'pending' and ? then 'unreported' else report end
        where tenant = ? and run = ? and call = ?
        """,
        offer.run(),
        text(offer.news()),
        row.delivery().report() == ActionRow.Report.UNREPORTED,
        tenant,
        row.call().run(),
        row.call().number());
  }

  /**
   * Stores the delivery of a row.
   *
   * @param isLocked whether this transaction has locked the row; otherwise a reported row stays so
   */
  void setDelivery(String tenant, ActionRow row, boolean isLocked) throws SQLException {
    McpReceipt receipt = row.delivery().receipt();
    Sql.update(
        connection,
        """
        update action set report = ?, told_in = ?, answer_run = ?, answer_news = ?, invitation = ?,
          told_elsewhere = ?, told_at = ?
        where tenant = ? and run = ? and call = ? and (? or report <> 'reported')
        """,
        text(row.delivery().report()),
        row.delivery().toldIn(),
        receipt.offer().map(McpReceipt.Offer::run),
        receipt.offer().map(it -> text(it.news())),
        receipt.invitation(),
        receipt.toldElsewhere(),
        receipt.toldAt(),
        tenant,
        row.call().run(),
        row.call().number(),
        isLocked);
  }

  /** Returns the stored name of a report or of its news. */
  public static String text(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
