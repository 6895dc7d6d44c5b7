package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRules;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.paging.ListTotal;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.view.ApprovalInbox;
import io.signalbox.protocol.view.ApprovalInbox.Entry;
import io.signalbox.protocol.view.ApprovalInbox.Folder;
import io.signalbox.protocol.view.ApprovalInbox.OwnVote;
import io.signalbox.protocol.view.Views.Page;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads, searches and counts a person's own approvals. SQL only narrows the candidates, because the
 * rules of the engine say who may decide.
 */
record ApprovalInboxReader(Connection connection, Principal by, Instant now) {
  private static final int BATCH_SIZE = 500;

  /** Beyond this many candidates, a page may be short and a count is a lower bound. */
  private static final int MAX_SCANNED = 10_000;

  private record Candidate(
      PageCursor cursor,
      String namespace,
      Optional<ApprovalView> approval,
      Optional<OwnVote> vote) {}

  ApprovalInbox read(ApprovalInbox.Query query) throws SQLException {
    int size = Math.clamp(query.page().limit(), 1, PageQuery.MAX_SIZE);
    List<String> words =
        Pattern.compile("\\s+")
            .splitAsStream(query.words().strip().toLowerCase(Locale.ROOT))
            .filter(it -> !it.isEmpty())
            .toList();
    List<Entry> found = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    Optional<PageCursor> scanned = query.page().cursor().map(PageQuery::parseCursor);
    Optional<PageCursor> pageEnd = scanned;
    int matches = 0;
    boolean isAtEnd = false;
    for (int read = 0;
        read < MAX_SCANNED && !isAtEnd && (query.page().counts() || matches <= size);
        read += BATCH_SIZE) {
      List<Candidate> batch =
          query.folder() == Folder.DECIDED
              ? readDecided(scanned, query.page().isAscending())
              : query.page().order().isPresent()
                  ? readWaitingByAge(scanned, query.page().isAscending())
                  : readWaiting(scanned);
      for (Candidate it : batch) {
        scanned = Optional.of(it.cursor());
        boolean isMatch =
            belongsTo(query.folder(), it) && contains(it.approval().orElseThrow(), words);
        matches += isMatch ? 1 : 0;
        if (matches <= size) {
          pageEnd = scanned;
          if (isMatch) {
            found.add(new Entry(it.approval().orElseThrow(), it.vote()));
          } else if (it.approval().isEmpty()) {
            unreadable.add(it.cursor().id());
          }
        }
      }
      isAtEnd = batch.size() < BATCH_SIZE;
    }
    Optional<String> next =
        isAtEnd && matches <= size ? Optional.empty() : pageEnd.map(PageCursor::encode);
    return new ApprovalInbox(
        new Page<>(
            found,
            next,
            unreadable,
            Optional.of(new ListTotal(matches, isAtEnd)).filter(_ -> query.page().counts())));
  }

  private boolean belongsTo(Folder folder, Candidate it) {
    return it.approval().isPresent()
        && switch (folder) {
          case WAITING ->
              by.rights().allowsIn(it.namespace(), "approval:decide")
                  && ApprovalRules.checkMayDecide(it.approval().get(), by, now).isEmpty();
          case DECIDED -> by.rights().allowsIn(it.namespace(), "approval:read");
        };
  }

  /** Only an approver sees all of a request's content, so a search tells no other reader of it. */
  private boolean contains(ApprovalView approval, List<String> words) {
    if (words.isEmpty()) {
      return true;
    }
    Stream<String> texts =
        Stream.of(approval.id(), approval.tool().orElse(""), approval.requestedBy());
    if (ApprovalRules.checkEligible(approval, by).isEmpty()) {
      Stream<String> values =
          Stream.of(
                  Optional.of(approval.details()),
                  approval.arguments(),
                  ApprovalText.preview(approval).flatMap(ApprovalPreview::data))
              .flatMap(Optional::stream)
              .flatMap(ApprovalInboxReader::values);
      texts = Stream.of(texts, Stream.of(approval.title()), values).flatMap(it -> it);
    }
    String text = texts.collect(Collectors.joining("\n")).toLowerCase(Locale.ROOT);
    return words.stream().allMatch(text::contains);
  }

  private static Stream<String> values(JsonNode node) {
    if (node.isContainerNode()) {
      return node.valueStream().flatMap(ApprovalInboxReader::values);
    }
    return node.isTextual() || node.isNumber() ? Stream.of(node.asText()) : Stream.empty();
  }

  /** A cursor has the form that release 0.7 reads, so the time of its request is looked up. */
  private List<Candidate> readWaiting(Optional<PageCursor> after) throws SQLException {
    PageCursor from = after.orElse(new PageCursor(Instant.EPOCH, ""));
    return select(
        """
        select a.id, a.ends_at as at, a.body, r.namespace, null as decision from approval_view a
        join run_view r on r.tenant = a.tenant and r.id = a.run
        where a.tenant = ? and a.status = 'open' and a.ends_at > ?
          and (a.ends_at, a.requested_at, a.id) > (?, coalesce(
            (select c.requested_at from approval_view c where c.tenant = ? and c.id = ?), 'epoch'), ?)
          and (? or a.asked = '{}' or a.asked && ?) and %s
        order by a.ends_at, a.requested_at, a.id limit %d
        """,
        by.tenant(),
        now,
        from.at(),
        by.tenant(),
        from.id(),
        from.id(),
        by.localAdmin(),
        by.approverNames().toList());
  }

  private List<Candidate> readWaitingByAge(Optional<PageCursor> after, boolean isAscending)
      throws SQLException {
    PageCursor from = after.orElse(start(isAscending));
    return select(
        """
        select a.id, a.requested_at as at, a.body, r.namespace, null as decision from approval_view a
        join run_view r on r.tenant = a.tenant and r.id = a.run
        where a.tenant = ? and a.status = 'open' and a.ends_at > ? and (a.requested_at, a.id) %1$s (?, ?)
          and (? or a.asked = '{}' or a.asked && ?) and %%s
        order by a.requested_at %2$s, a.id %2$s limit %%d
        """
            .formatted(isAscending ? ">" : "<", isAscending ? "asc" : "desc"),
        by.tenant(),
        now,
        from.at(),
        from.id(),
        by.localAdmin(),
        by.approverNames().toList());
  }

  private static PageCursor start(boolean isAscending) {
    return new PageCursor(isAscending ? Instant.EPOCH : Instant.parse("9999-12-31T00:00:00Z"), "");
  }

  private List<Candidate> readDecided(Optional<PageCursor> after, boolean isAscending)
      throws SQLException {
    PageCursor from = after.orElse(start(isAscending));
    return select(
        """
        select a.id, v.at, a.body, r.namespace, v.decision from approval_vote v
        join approval_view a on a.tenant = v.tenant and a.id = v.approval
        join run_view r on r.tenant = a.tenant and r.id = a.run
        where v.tenant = ? and v.voter = ? and (v.at, v.approval) %1$s (?, ?) and %%s
        order by v.at %2$s, v.approval %2$s limit %%d
        """
            .formatted(isAscending ? ">" : "<", isAscending ? "asc" : "desc"),
        by.tenant(),
        by.id(),
        from.at(),
        from.id());
  }

  private List<Candidate> select(String sql, Object... parameters) throws SQLException {
    VisibilitySql.Condition visible = ApprovalQueries.visibleTo(by, "a");
    return Sql.query(
        connection,
        sql.formatted(visible.sql(), BATCH_SIZE),
        row -> {
          var cursor = new PageCursor(Sql.instant(row, "at"), row.getString("id"));
          return new Candidate(
              cursor,
              row.getString("namespace"),
              UnreadableRows.read(
                  "approval_view", cursor.id(), () -> ApprovalQueries.readView(row)),
              Optional.ofNullable(row.getString("decision"))
                  .map(it -> new OwnVote(it, cursor.at())));
        },
        OwnerColumns.parameters(visible, parameters));
  }
}
