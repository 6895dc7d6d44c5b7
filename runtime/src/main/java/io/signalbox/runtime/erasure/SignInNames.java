package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Owner;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The people whose sign-in names contain the value of an erasure. A run names its approvers and
 * operators, which is the record of who acted and not their content, so these names select nothing.
 */
public record SignInNames(String tenant, List<String> principals) {
  private static final String KNOWN =
      """
      select name from (
        select principal as name from person where tenant = ?
        union select principal from api_key where tenant = ?
        union select unnest(asked) from approval_view where tenant = ?
        union (select actor from audit_entry where tenant = ? and actor = ? limit 1)) known
      where starts_with(name, 'user:') and strpos(lower(name), lower(?)) > 0 order by length(name) desc
      """;

  private static final String VOTED =
      """
      select 1 from audit_entry where persistence_id = ? and actor = any (?) and starts_with(action, 'approval.')
      """;

  private static final String STARTED =
      """
      select 1 from any_run where tenant = ? and id = ? and owner = any (?) and id !~ '^ev-[0-9a-f-]{36}'
      """;

  public SignInNames {
    principals = List.copyOf(principals);
  }

  /** Finds the people whose names contain the value as a whole word. */
  public static SignInNames find(Connection connection, String tenant, String value)
      throws SQLException {
    String text = value.strip();
    Sql.RowMapper<String> mapper = row -> row.getString("name");
    List<String> known =
        Sql.query(
            connection, KNOWN, mapper, tenant, tenant, tenant, tenant, Owner.person(text), text);
    return new SignInNames(
        tenant, known.stream().filter(SuiteCaseEraser.wholeWord(text).asPredicate()).toList());
  }

  /** Returns the function that takes these names, with their prefix, out of a text. */
  public UnaryOperator<String> remover() {
    if (principals.isEmpty()) {
      return UnaryOperator.identity();
    }
    Pattern names =
        Pattern.compile(
            principals.stream().map(Pattern::quote).collect(Collectors.joining("|")),
            Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);
    return text -> names.matcher(text).replaceAll("?");
  }

  /** Returns whether the run is the own work of one of these people. */
  public boolean own(Connection connection, String run) throws SQLException {
    return !principals.isEmpty() && Sql.exists(connection, STARTED, tenant, run, principals);
  }

  /**
   * Returns the runs without those of others in which one of these people voted. Those are added to
   * the result's list {@code refused}, because the value may be in them only for that reason.
   */
  public List<String> withoutApproved(
      Connection connection, Collection<String> runs, ObjectNode result) throws SQLException {
    List<String> rest = new ArrayList<>();
    for (String run : runs) {
      if (!principals.isEmpty()
          && Sql.exists(connection, VOTED, "run|" + new RunId(tenant, run).text(), principals)
          && !own(connection, run)) {
        String reason =
            "The run holds the value, but it is the work of somebody else, on which this person decided. To erase it anyway, name it in the field runs.";
        ContentEraser.refuse(result, "run", run, reason);
      } else {
        rest.add(run);
      }
    }
    return rest;
  }
}
