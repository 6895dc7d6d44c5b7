package io.signalbox.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks that the server's SQL goes through {@link Sql} and reads its columns by name. */
interface SqlAccessChecks {
  @Test
  default void onlySqlCreatesStatements() {
    forbid(
            "creates a statement",
            it ->
                it.getOwner().isAssignableTo(Connection.class)
                    && it.getName().matches("createStatement|prepareStatement|prepareCall"))
        .catches("jdbc", "prepares", "createsByReference")
        .holds();
  }

  @Test
  default void columnsAreReadByName() {
    forbid(
            "reads a column by number",
            it ->
                it.getOwner().isAssignableTo(ResultSet.class)
                    && it.getFullName().matches(".*\\.get\\w+\\(int\\b.*"))
        .catches("jdbc", "readsTextByNumber", "readsObjectByNumber")
        .spares("jdbc", "readsByName")
        .holds();
  }

  private static VerifiedRule forbid(String action, Predicate<CodeUnitAccessTarget> matches) {
    return VerifiedRule.of(
        noClasses()
            .that()
            .doNotBelongToAnyOf(Sql.class)
            .and()
            // The SQL tool runs users' queries on their databases, where column names may repeat.
            .resideOutsideOfPackage("io.signalbox.agents.tool.sql")
            .should()
            .accessTargetWhere(
                describe(
                    action,
                    (JavaAccess<?> it) ->
                        it.getTarget() instanceof CodeUnitAccessTarget target
                            && matches.test(target))));
  }
}
