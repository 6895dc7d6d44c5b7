package io.signalbox.scim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.http.core.ProblemException;
import io.signalbox.scim.ScimResource.Kind;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ScimPatchTest {
  private static final String ENTERPRISE =
      "urn:ietf:params:scim:schemas:extension:enterprise:2.0:User";
  private static final String USER =
      "{userName: ada, active: true, name: {givenName: Ada}, emails: [{type: home, value: a@example.org, primary: true}]}";
  private static final String GROUP = "{displayName: search, members: [{value: a}, {value: b}]}";

  static ObjectNode yaml(String text) throws JsonProcessingException {
    return (ObjectNode) new YAMLMapper().readTree(text);
  }

  static String errorType(ThrowingCallable request) {
    return catchThrowableOfType(ProblemException.class, request)
        .toResponse("/")
        .body()
        .orElseThrow()
        .path("scimType")
        .asText();
  }

  private static ObjectNode patch(Kind kind, String operations) throws JsonProcessingException {
    return ScimPatch.apply(
        ScimSchemas.of(kind),
        yaml(kind == Kind.USER ? USER : GROUP),
        yaml("Operations: [" + operations + "]"));
  }

  @Test
  void everyProvidersFormOfDeactivationWorks() throws Exception {
    for (String operation :
        new String[] {
          "{op: Replace, path: active, value: 'False'}",
          "{op: replace, value: {active: false}}",
          "{op: Add, path: 'urn:ietf:params:scim:schemas:core:2.0:User:Active', value: false}"
        }) {
      assertThat(patch(Kind.USER, operation))
          .as(operation)
          .isEqualTo(yaml(USER).put("active", false));
    }
  }

  @Test
  void removingOneMemberKeepsTheOthers() throws Exception {
    for (String operation :
        new String[] {
          "{op: Remove, path: members, value: [{$ref: null, value: a}]}",
          "{op: remove, path: 'members[value eq \"a\"]'}"
        }) {
      assertThat(patch(Kind.GROUP, operation).findValuesAsText("value")).containsExactly("b");
    }
    assertThat(patch(Kind.GROUP, "{op: remove, path: members, value: []}")).isEqualTo(yaml(GROUP));
    assertThat(patch(Kind.GROUP, "{op: remove, path: members}").has("members")).isFalse();
  }

  @Test
  void membersAreAddedOnceAndReplacedAsAWhole() throws Exception {
    String members = "path: members, value: [{value: b, display: B}, {value: c}]";
    assertThat(patch(Kind.GROUP, "{op: add, " + members + "}").findValuesAsText("value"))
        .containsExactly("a", "b", "c");
    assertThat(patch(Kind.GROUP, "{op: replace, " + members + "}").findValuesAsText("value"))
        .containsExactly("b", "c");
  }

  @Test
  void aRenameThatRepeatsTheIdKeepsTheMembers() throws Exception {
    assertThat(patch(Kind.GROUP, "{op: replace, value: {id: g, displayName: find}}"))
        .isEqualTo(yaml(GROUP).put("displayName", "find"));
  }

  @Test
  void theNamesInAValueMayBePaths() throws Exception {
    ObjectNode user =
        patch(
            Kind.USER,
            "{op: replace, value: {name.familyName: King, '%1$s:department': Search, 'urn:acme:User': {floor: 3}}}, {op: Add, path: '%1$s:manager', value: m1}"
                .formatted(ENTERPRISE));
    assertThat(user.path("name")).isEqualTo(yaml("{givenName: Ada, familyName: King}"));
    assertThat(user.path(ENTERPRISE)).isEqualTo(yaml("{department: Search, manager: {value: m1}}"));
    assertThat(user.path("urn:acme:User")).isEqualTo(yaml("{floor: 3}"));
  }

  @Test
  void aFilteredPathCreatesItsElementAndOnlyOneIsPrimary() throws Exception {
    ObjectNode user =
        patch(
            Kind.USER,
            "{op: Replace, path: 'emails[type eq \"work\"].value', value: w@example.com}, {op: Add, path: 'emails[type eq \"work\"].primary', value: true}");
    assertThat(user.at("/emails/1"))
        .isEqualTo(yaml("{type: work, value: w@example.com, primary: true}"));
    assertThat(user.at("/emails/0/primary").asBoolean()).isFalse();
  }

  @Test
  void aPasswordIsNeverStored() throws Exception {
    assertThat(patch(Kind.USER, "{op: replace, value: {Password: secret}}")).isEqualTo(yaml(USER));
  }

  @Test
  void aWrongOperationNamesItsKindOfError() {
    assertThat(errorType(() -> patch(Kind.USER, "{op: move, path: title}")))
        .isEqualTo("invalidSyntax");
    assertThat(errorType(() -> patch(Kind.USER, "{op: remove}"))).isEqualTo("noTarget");
    assertThat(errorType(() -> patch(Kind.USER, "{op: add, path: activ, value: false}")))
        .isEqualTo("invalidPath");
    assertThat(errorType(() -> patch(Kind.USER, "{op: add, path: active, value: maybe}")))
        .isEqualTo("invalidValue");
    assertThat(errorType(() -> patch(Kind.USER, "{op: replace, path: id, value: x}")))
        .isEqualTo("mutability");
    assertThat(errorType(() -> patch(Kind.USER, "{op: remove, path: userName}")))
        .isEqualTo("mutability");
  }
}
