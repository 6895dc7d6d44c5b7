package io.signalbox.analysis.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the fields that conditions read, and the limits of the analysis. */
final class LocalCallViewsTest {
  private static final Optional<String> WORKSPACE = Optional.of("/home/dev/project");

  @Test
  void aPipelineShowsItsProgramsHostsFilesAndFlow() {
    JsonNode shell =
        shell("cd src && curl -H 'A: b' https://a.example@B.example:8/x | sudo tee -a log >../out");
    assertThat(shell.path("programs"))
        .map(JsonNode::asText)
        .containsExactly("cd", "curl", "sudo", "tee");
    assertThat(shell.path("hosts")).map(JsonNode::asText).containsExactly("b.example");
    assertThat(shell.at("/commands/3/arguments"))
        .map(JsonNode::asText)
        .containsExactly("-a", "log");
    assertThat(shell.at("/commands/3/fedBy")).map(JsonNode::asText).containsExactly("curl");
    assertThat(shell.at("/commands/3/paths/0").asText()).isEqualTo("/home/dev/project/src/log");
    assertThat(shell.at("/commands/2/redirections/0/target").asText())
        .isEqualTo("/home/dev/project/out");
    assertThat(shell.path("opaque").asBoolean()).isFalse();
  }

  @Test
  void aProgramFromTheEnvironmentStaysOpaqueForStricterRules() {
    for (String command : List.of("$CMD --all", "$PUSH origin main")) {
      JsonNode shell = shell(command);
      assertThat(shell.path("opaque").asBoolean()).isTrue();
      assertThat(shell.path("inheritedOnly").asBoolean()).isTrue();
      assertThat(shell.path("reason").asText()).contains("name of a program");
    }
    assertThat(shell("make").path("inheritedOnly").asBoolean()).isFalse();
  }

  @Test
  void hostsAreFoundWithoutAScheme() {
    String command =
        "curl -o a.txt a.example/x; scp f me@b.example:; ssh -p 2 c.example ls; wget $URL";
    assertThat(shell(command).path("hosts"))
        .map(JsonNode::asText)
        .containsExactly("a.example", "b.example", "c.example", "${?}");
  }

  @Test
  void theCommandsBeforeASyntaxErrorStillCount() {
    JsonNode shell = shell("make\necho 'open");
    assertThat(shell.at("/programs/0").asText()).isEqualTo("make");
    assertThat(shell.path("reason").asText()).contains("cannot be parsed", "character 15");
  }

  @Test
  void withoutAWorkingDirectoryOnlyRelativePathsAreInside() {
    assertThat(edit("Write", "file_path", "src/a", Optional.empty()))
        .containsEntry("outside", false);
    assertThat(edit("Write", "file_path", "../a", Optional.empty())).containsEntry("outside", true);
    assertThat(edit("Write", "file_path", "/src/a", Optional.empty()))
        .containsEntry("outside", true);
  }

  @Test
  void aSiblingWithTheSamePrefixIsOutside() {
    assertThat(edit("Edit", "file_path", "/home/dev/project-2/a", WORKSPACE))
        .containsEntry("outside", true)
        .containsEntry("operation", "write");
    assertThat(edit("Edit", "file_path", "c:\\work\\a", Optional.of("C:\\work")))
        .containsEntry("outside", false);
  }

  @Test
  void aPatchThatMovesAFileDeletesTheOldOne() {
    String patch = "*** Begin Patch\n*** Update File: a\n*** Move to: ../b\n+*** Add File: c\n";
    assertThat(edit("apply_patch", "input", patch, WORKSPACE))
        .containsEntry("paths", List.of("/home/dev/project/a", "/home/dev/b"))
        .containsEntry("operation", "delete")
        .containsEntry("outside", true);
  }

  @Test
  void aCommandBeyondALimitIsOpaque() {
    for (String command :
        List.of(
            "echo " + "x".repeat(200_000),
            "$(".repeat(5_000),
            "echo " + "${a:-".repeat(5_000),
            "sudo ".repeat(5_000),
            "echo " + "{a,b}".repeat(40),
            "a=xx;" + "a=$a$a;".repeat(60),
            "f() { f; f; }; f",
            "x='eval $x'; eval $x",
            "ls;".repeat(1_001),
            "echo a >f;" + "cat f f >>f;".repeat(60),
            "echo \uFDD1")) {
      assertThat(shell(command).path("opaque").asBoolean()).as("%.30s", command).isTrue();
    }
  }

  private static JsonNode shell(String command) {
    return Json.tree(
        LocalCallViews.of("Bash", Json.object().put("command", command), WORKSPACE).shell());
  }

  private static Map<String, Object> edit(
      String tool, String field, String value, Optional<String> workspace) {
    return LocalCallViews.of(tool, Json.object().put(field, value), workspace).edit();
  }
}
