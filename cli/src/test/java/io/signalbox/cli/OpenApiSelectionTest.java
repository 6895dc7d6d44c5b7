package io.signalbox.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks which operations the options of {@code import-openapi} choose. */
final class OpenApiSelectionTest {
  private final OpenApiSelection selection =
      new OpenApiSelection(
          CliJson.parseLenient(
              """
              {"operations": [
                {"id": "listOrders", "risk": "read", "chosen": true},
                {"id": "refund", "risk": "write"},
                {"id": "importXml", "risk": "write", "chosen": true, "unsupported": "XML"}]}
              """));

  @Test
  void aNewServiceGetsAllSupportedOperationsAndAStoredOneKeepsItsOwn() throws CliException {
    assertThat(selection.operations(List.of(), false)).containsExactly("listOrders", "refund");
    assertThat(selection.operations(List.of(), true)).containsExactly("listOrders");
  }

  @Test
  void aSelectorIsAnIdAPatternOrARisk() throws CliException {
    assertThat(selection.operations(List.of("write"), false)).containsExactly("refund");
    assertThat(selection.operations(List.of("list*", "importXml"), false))
        .containsExactly("listOrders", "importXml");
  }

  @Test
  void aSelectorThatMatchesNothingIsAnError() {
    assertThatThrownBy(() -> selection.operations(List.of("refnud"), false))
        .hasMessageContaining("'refnud' in --operations");
  }

  @Test
  void approvalMayBeRequiredForARiskThatNoOperationHasButNotForAMisspelling() throws CliException {
    List<String> chosen = List.of("listOrders", "refund");
    assertThat(selection.needingApproval(List.of("write", "destructive"), chosen))
        .containsExactly("refund");
    assertThatThrownBy(() -> selection.needingApproval(List.of("write", "destrutcive"), chosen))
        .hasMessageContaining("'destrutcive' in --require-approval");
  }
}
