package io.signalbox.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Generates the reference page of error codes and checks that the committed page is current. */
class ErrorCodesPageTest {
  private static final String INTRODUCTION =
      """
      # Error codes

      Every error that Signalbox reports has a stable code. Branch on the code, not on the message:
      messages may be reworded, but a released code keeps its name and its meaning.

      ```json
      {"type": "urn:signalbox:problem:not-found", "title": "Not Found", "status": 404, "code": "run_not_found"}
      ```

      | Error format | Location of the code |
      |---|---|
      | HTTP problem document | `code` |
      | Workflow error in a run, its history or a `catch` | `code` |
      | Failed or unknown call in a run's history | `code` of the outcome or the event |
      | OpenAI-compatible API | `error.signalbox_code`; `error.code` has OpenAI's value |
      | MCP error | `error.data.code` |
      | MCP result of a failed tool call | `_meta["io.signalbox/code"]` |
      | A2A error | `error.data[0].metadata.code` |

      A workflow can catch an error by its code:

      ```yaml
      catch:
        when: ${ $error.code == "egress_denied" }
      ```

      Later versions may add codes, and may replace a general code such as `conflict` with a more
      specific one. Treat an unknown code according to the error's `status`. Errors that were stored
      before codes existed have no `code`. The same applies to errors from older nodes during a
      rolling upgrade.

      This page is generated from `ErrorCode` by `ErrorCodesPageTest`.
      """;

  @Test
  void thePageListsEveryCode() throws IOException {
    Path generated = Files.createDirectories(Path.of("../protocol/target")).resolve("errors.md");
    Files.writeString(generated, render());
    assertThat(Path.of("../docs/reference/errors.md"))
        .as(
            "The page is out of date. Run: cp protocol/target/%s docs/reference/errors.md",
            generated.getFileName())
        .hasSameTextualContentAs(generated);
  }

  private static String render() {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (ErrorCode.Category category : ErrorCode.Category.values()) {
      page.append("\n## ").append(category.heading());
      page.append("\n\n| Code | Meaning | Remedy |\n|---|---|---|\n");
      for (ErrorCode code : ErrorCode.values()) {
        if (code.category() == category) {
          page.append("| `%s` | %s | %s |".formatted(code.id(), code.meaning(), code.remedy()));
          page.append('\n');
        }
      }
    }
    return page.toString();
  }
}
