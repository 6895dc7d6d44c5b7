package io.signalbox.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Forbids comments in shell blocks, because an interactive zsh reads them as arguments. */
final class ShellBlocksTest {
  private static final Pattern BLOCK = Pattern.compile("(?s)```(?:sh|bash)\n(.*?)```");
  private static final Pattern LITERAL =
      Pattern.compile("(?s)<<'?(\\w+)'?.*?\n *\\1\n|'[^']*'|\"[^\"]*\"");
  private static final Pattern COMMENT = Pattern.compile("(?m)(?<=^| )#.*");

  @Test
  void noShellBlockHasAComment() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path page : SourceFiles.files(CompiledClasses.repository(), "md")) {
      comments(Files.readString(page)).forEach(it -> found.add(page + ": " + it));
    }
    assertThat(found).isEmpty();
  }

  @Test
  void aCommentIsFoundOnlyWhereTheShellWouldReadIt() {
    String page =
        """
        # Heading
        ```sh
        # alone
        echo 'a # b' "c # d" e#f # trailing
        cat <<'YAML'
        a: 1 # data
        YAML
        ```
        """;
    assertThat(comments(page)).containsExactly("# alone", "# trailing");
  }

  private static List<String> comments(String page) {
    return BLOCK
        .matcher(page)
        .results()
        .map(block -> LITERAL.matcher(block.group(1)).replaceAll("text\n"))
        .flatMap(commands -> COMMENT.matcher(commands).results())
        .map(MatchResult::group)
        .toList();
  }
}
