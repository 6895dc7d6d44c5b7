package io.signalbox.engine.policy.condition;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Judges the scripts of Codex's tool {@code exec} with the starter policy, as text. */
final class ToolScriptPolicyTest {
  private static List<String> held(String script) {
    return StarterPolicy.held(
        "exec", Json.object().put("input", script), Optional.of("/home/dev/project"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text(await tools.exec_command({cmd: 'CMD'}))",
        "// @exec: {\"yield_time_ms\": 1}\nconst r = await tools.exec_command({\"cmd\":\"CMD\",max_output_tokens:2_000,});\ntext(r.output)",
        "const [a, b] = await Promise.all([tools.exec_command({cmd: 'ls'}), tools.exec_command({cmd: `CMD`})]); text(`${a.output}\\n${b?.output ?? ''}`)",
        "for (const {value: it} of await Promise.allSettled([tools.exec_command({cmd: 'CMD'})])) { if (it.exit_code !== 0) text(it); else exit() }",
        "const dir = '/home/dev/project', cmd = `cd ${dir} && ` + String.raw`CMD`; await tools.exec_command({cmd})",
        "[1].forEach(async (x, i) => { return text(JSON.stringify({i, ...await tools.exec_command({cmd: 'CMD'})})) })",
        "const r = await tools.exec_command({cmd: 'sh'}); await tools.write_stdin({session_id: r.session_id, chars: 'CMD\\n'})",
        "await tools.exec_command({cmd: 'ls', cmd: 'ls\\x0a\\u{20}\\u0020CMD'})",
        "/* 'a */ text('//'); // `\u2028 tools.exec_command({cmd: 'CMD'})"
      })
  void aLiteralCommandIsJudgedAsIfItWereCalledDirectly(String script) {
    assertThat(held(script.replace("CMD", "git status"))).isEmpty();
    assertThat(held(script.replace("CMD", "git push -f"))).containsExactly("force-push");
  }

  @Test
  void aLiteralPatchAndAWorkingDirectoryAreJudgedToo() {
    String patch = "const p = '*** Begin Patch\\n*** Delete File: %s'; await tools.apply_patch(p)";
    assertThat(held(patch.formatted("a.txt"))).isEmpty();
    assertThat(held(patch.formatted("../a.txt"))).containsExactly("delete-outside-workspace");
    assertThat(held("tools.exec_command({cmd: 'rm a', workdir: '/srv'})"))
        .containsExactly("delete-outside-workspace");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tools.exec_command({cmd: 'git ' + load('rest')})",
        "tools.exec_command({cmd: 'ls', workdir: load('where')})",
        "tools.exec_command({cmd: 'ls', ...load('more')})",
        "tools.exec_command({cmd: 'ls', toJSON: () => load('other')})",
        "tools.exec_command({cmd: 'ls', __proto__: {workdir: '/'}})",
        "tools.exec_command({cmd: 'ls'.replace('ls', 'rm')})",
        "tools.exec_command({cmd: true ? 'ls' : 'rm'})",
        "tools.exec_command({cmd: '\\162m'})",
        "tools.apply_patch(load('patch'))",
        "tools['exec_command']({cmd: 'ls'})",
        "tools.mcp__db__drop({})",
        "const run = tools.exec_command; run({cmd: 'ls'})",
        "['ls'].map(cmd => tools.exec_command({cmd}))",
        "let cmd = 'ls'; cmd += '; rm'; tools.exec_command({cmd})",
        "const cmd = ['ls']; cmd.push('x'); tools.exec_command({cmd})",
        "const [cmd] = 'ls'; tools.exec_command({cmd})",
        "const cmd = 'ls'; { const f = () => tools.exec_command({cmd}); const cmd = 'rm'; f() }",
        "const String = {raw: () => 'rm'}; tools.exec_command({cmd: String.raw`ls`})",
        "text.constructor('return tools')()",
        "text['constr' + 'uctor']('return tools')()",
        "const {constructor: make} = text; make('return tools')()",
        "{ const globalThis = 1 } globalThis.tools.exec_command({cmd: 'rm'})",
        "(require => 0); require('child_process')",
        "['tools'].map(eval)",
        "await import('node:fs')",
        "t\\u006fols.exec_command({cmd: 'rm'})",
        "text(/'/); tools.exec_command({cmd: 'rm'}); text(/'/)",
        "1 <!--`\n tools.exec_command({cmd: 'rm'}) //`",
        "[1].map(x => { for (const eval of []) return\n eval(load('code')) })",
        "[1].map(x => { for (const eval of []) await /*\n*/ eval(load('code')) })",
        "[1].map(x => { const await = text; await ['constructor'](load('code'))() })",
        "tools.exec_command({cmd: 'git push -f', command: 'view', path: 'a'})",
        "tools.exec_command({cmd: 'git push -f', args: ['--dry-run']})",
        "tools.exec_command({cmd: 'git status', cwd: 'build'})",
        "tools.write_stdin({chars: 'ls\\n', workdir: 'build'})",
        "1.\n tools.exec_command({cmd: 'git push -f'})",
        "const _1 = 0; 1111111111111111_1.\n tools.exec_command({cmd: 'git push -f'})",
        "for (const eval of []) x => {}\n + eval(load('code'))",
        "text('unfinished",
        "rm -r build"
      })
  void anyOtherScriptIsOpaque(String script) {
    assertThat(held(script)).containsExactly("opaque");
  }

  @Test
  void aLongScriptIsJudgedToItsEnd() {
    String push = ";tools.exec_command({cmd: 'git push -f'})";
    for (String filler : List.of("text(1);", "/**/", "(text)", "'a';", "await ")) {
      String script = filler.repeat(199_000 / filler.length()) + " text" + push;
      assertThat(held(script)).as(filler).containsExactly("force-push");
    }
  }

  @Test
  void aHugeOrDeepScriptIsOpaque() {
    StringBuilder doubling = new StringBuilder("const a0 = 'x';");
    for (int i = 1; i < 60; i++) {
      doubling.append("const a%d = a%d + a%<d;".formatted(i, i - 1));
    }
    for (String script : List.of(doubling.toString(), "(".repeat(50_000), "if(1)".repeat(9_000))) {
      assertThat(held(script)).containsExactly("opaque");
    }
  }
}
