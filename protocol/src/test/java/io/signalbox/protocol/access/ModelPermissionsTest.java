package io.signalbox.protocol.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelPermissionsTest {
  private static Permissions only(String permission) {
    return new Permissions(List.of(Set.of(new Grant("*", permission))));
  }

  @ParameterizedTest
  @CsvSource({
    "model:openai/m:call, openai/m, openai/m, true",
    "model:openai/m:call, m, openai/m, true",
    "model:openai/m:call, m, route/m, false",
    "model:openai/m:call, m, anthropic/m, false",
    "model:openai/m:call, openai/m2, openai/m2, false",
    "model:m:call, m, openai/m, true",
    "model:m:call, m, route/m, true",
    "model:m:call, openai/m, openai/m, false",
    "model:route/m:call, m, route/m, true",
    "model:anthropic/*:call, claude-x, anthropic/claude-x, true",
    "model:anthropic/*:call, claude-x, route/claude-x, false",
    "model:ollama/llama3:8b:call, ollama/llama3:8b, ollama/llama3:8b, true",
    "model:ollama/llama3:call, ollama/llama3:8b, ollama/llama3:8b, false",
    "model:ollama/llama3:call, ollama/llama3:call, ollama/llama3:call, false"
  })
  void aPermissionCoversTheWrittenOrTheResolvedName(
      String permission, String requested, String qualified, boolean allowed) {
    assertThat(ModelPermissions.allows(only(permission), requested, qualified)).isEqualTo(allowed);
  }

  @Test
  void aKeyAndItsHolderMayNameTheModelDifferentlyButBothMustAllowIt() {
    Permissions rights = only("model:openai/*:call").intersect(only("model:m:call"));
    assertThat(ModelPermissions.allows(rights, "m", "openai/m")).isTrue();
    assertThat(ModelPermissions.allows(rights, "n", "openai/n")).isFalse();
    assertThat(ModelPermissions.allows(rights, "m", "route/m")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "*, false",
    "provider-tool:*, true",
    "provider-tool:web_search*:use, true",
    "provider-tool:code_interpreter:use, false",
    "*tool:*, false",
    "*:use, false",
    "p*, false",
    "model:*, false"
  })
  void onlyItsOwnPermissionAllowsAProviderTool(String permission, boolean allowed) {
    assertThat(ModelPermissions.allowsProviderTool(only(permission), "web_search"))
        .isEqualTo(allowed);
    Set<Grant> narrowed =
        only(permission).intersect(only("provider-tool:web_search:use")).simplified();
    assertThat(
            ModelPermissions.allowsProviderTool(new Permissions(List.of(narrowed)), "web_search"))
        .isEqualTo(allowed);
  }

  @Test
  void aRoleThatNamesOneProviderToolDoesNotImplyTheOthers() {
    Role role =
        new Role("r", "", Set.of(new Grant("*", "provider-tool:web_search:use")), List.of());
    Permissions rights = new TenantRoles(Map.of("r", role)).rights(Set.of("r"));
    assertThat(ModelPermissions.allowsProviderTool(rights, "web_search")).isTrue();
    assertThat(ModelPermissions.allowsProviderTool(rights, "mcp")).isFalse();
  }
}
