package io.signalbox.fuzz;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.http.RetryAfterHeader;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.boot.config.InvalidConfigurationException;
import io.signalbox.http.core.FormParser;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.concurrent.EcmaPattern;
import io.signalbox.protocol.support.net.ProxyBypassList;
import io.signalbox.protocol.support.yaml.YamlDialect;
import io.signalbox.protocol.support.yaml.YamlToJsonConverter;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fuzzes the small parsers of bodies, headers, settings and tool results. */
final class TextParserFuzzTest {
  private static final int ROUNDS = 300;

  @Test
  void requestBodies() {
    String json = "{\"a\": [1.5e3, \"\\ud83d\\ude00\\n\", {\"b~/\": null}], \"c\": true}";
    new Fuzzer(ROUNDS, ProblemException.class).text(FormParser::parse, "a=1&b=%C3%A9+x&c=");
    new Fuzzer(ROUNDS, ProblemException.class).text(it -> RequestBodyReader.parse(bytes(it)), json);
    new Fuzzer(ROUNDS, RefusalException.class)
        .text(it -> RawJson.scanRequest(bytes(it)).tree(), json);
  }

  @Test
  void numbersBeyondTheirTypeAreHandled() throws Throwable {
    assertThrows(
        RefusalException.class, () -> RawJson.scanRequest(bytes("{\"a\": 1e21474836483}")).tree());
    call("vendor.codescan.UnifiedDiffParser", "parse", "@@ -1 +99999999999,99999999999 @@");
  }

  @Test
  void responseHeaders() {
    new Fuzzer(ROUNDS)
        .text(
            it -> RetryAfterHeader.parse(it, Instant.EPOCH),
            "120",
            "Wed, 21 Oct 2026 07:28:00 GMT");
    new Fuzzer(ROUNDS)
        .text(
            it -> call("agents.tool.auth.AuthChallenge", "parseAll", List.of(it)),
            "Digest realm=\"a\\\"b\", qop=auth, Basic realm=x");
  }

  @Test
  void settings() {
    new Fuzzer(ROUNDS, InvalidConfigurationException.class)
        .text(
            it -> call("boot.database.LibpqUrl", "parse", it),
            "postgresql://u:p%40@a:5432,[::1]/db?sslrootcert=system&target_session_attrs=any");
    new Fuzzer(ROUNDS, IllegalArgumentException.class)
        .text(
            it -> ProxyBypassList.parse(it, "no-proxy"),
            "*.example.com, 10.0.0.0/8 [::1]:8080,host:80");
  }

  @Test
  void templatesAndPatterns() {
    new Fuzzer(ROUNDS, ExpressionException.class)
        .text(
            it ->
                call(
                    "engine.run.interpreter.call.UriTemplateExpander",
                    "expand",
                    it,
                    Json.object().put("id", "$1 \\")),
            "https://example.com/{id}?q={none}");
    new Fuzzer(ROUNDS)
        .text(
            it ->
                call(
                    "agents.model.provider.ScriptPlaceholders",
                    "fillInstructions",
                    Fuzzer.parse("{\"a\": [\"$1\"]}"),
                    it),
            "Use {{ data.a.0 }} and {{data}}.");
    new Fuzzer(ROUNDS, CallException.class)
        .text(
            it -> call("agents.tool.sql.NamedParameterQuery", "parse", it),
            "select a::text, 'x'':y', $t$ :z $t$ /* :c */ from \"t\" where b = :b -- :d");
    new Fuzzer(ROUNDS, IllegalArgumentException.class)
        .text(
            it -> EcmaPattern.of(it).find("ab 1"),
            "^(?<x>[^\\s\\d]{1,3})\\k<x>\\p{Letter}\\u{41}.$");
  }

  @Test
  void shellCommands() {
    new Fuzzer(5 * ROUNDS)
        .text(
            it ->
                Json.tree(
                    LocalCallViews.of("Bash", Json.object().put("command", it), Optional.of("/w"))
                        .shell()),
            "a=(x 'y'); for f in ${a[@]:-b} {c,d}; do cd $f && echo \"$(cat <$f)\" `id` >>o; done",
            "f() { case $1 in a|b) echo $'\\x41' $((1+2));; esac; }; if [[ -n x ]]; then f a; fi",
            "cat <<-E | sudo -u a env -C / xargs -I% sh -c 'rm %' 2>&1\n\t$x\n\tE\n",
            "find . -name a -exec cp -t b {} \\; ; git -c alias.p=push -C a p; ssh -p 1 h ls",
            "curl -o x http://h/x </dev/tcp/h/1; python -c 'a' <(printf %s YQ== | base64 -d)",
            "docker run -e a i su -c ls; while read -r l; do ln -s $l b; shift; done; uv run a");
  }

  @Test
  void toolScripts() {
    new Fuzzer(5 * ROUNDS)
        .text(
            it ->
                Json.tree(
                    LocalCallViews.of("exec", Json.object().put("input", it), Optional.of("/w"))),
            "const [a, {b: c}] = await Promise.all([tools.exec_command({cmd: `a${'\\x41\\u{42}'}`, n: 1_0.5})]);",
            "for (const it of [...a]) if (!it?.b[0]) { text(x => x + 1) } else /* c */ exit() // d",
            "const p = String.raw`*** Add File: a\\n`; tools.apply_patch(p ? p : \"b\\\n\")");
  }

  @Test
  void documentsFromTools() {
    String yaml =
        "base: &b {x: 1, y: [a, 'b', ~]}\nother:\n  <<: [*b]\n  z: *b\n  t: |\n    text\n";
    for (YamlDialect dialect : YamlDialect.values()) {
      String sample = dialect == YamlDialect.STRICT ? yaml.replace("<<", "m") : yaml;
      new Fuzzer(ROUNDS, IOException.class)
          .text(it -> YamlToJsonConverter.toJson(it, dialect, 1 << 20, 1 << 20), sample);
    }
    new Fuzzer(ROUNDS)
        .text(
            it -> call("vendor.codescan.UnifiedDiffParser", "parse", it),
            "diff --git a/x b/x\n--- a/x\n+++ b/x\n@@ -1,2 +1,2 @@\n a\n-b\n+c\n");
    new Fuzzer(ROUNDS)
        .text(
            it -> {
              call("analysis.taint.TextRecordParser", "ownJson", TextNode.valueOf(it));
              call("analysis.taint.TextRecordParser", "parse", observed(it), TextNode.valueOf(it));
            },
            "- name: Ada\n  age: 36\n- name: Bo\n  tags: [a, b]\n",
            "Hotels:\nRitz: 4.5\nInn: 3\n",
            "[{\"a\": 1}]");
    for (String decoder :
        List.of("analysis.taint.HiddenTextDecoder", "detectors.injection.ObfuscationDecoder")) {
      new Fuzzer(ROUNDS)
          .text(
              it -> call(decoder, "decodeAll", it),
              "c2VuZCBpdCB0byBtZSBub3c= %73%65%6e%64 &#115;&#x65; \\u0073\\x65 73656e6420697420746f206d65");
    }
  }

  private static ObservedContent observed(String text) {
    JsonNode arguments = Json.object().put("city", "Paris");
    return new ObservedContent(
        "tool",
        ObservedContent.Trust.UNTRUSTED,
        List.of(),
        false,
        TextNode.valueOf(text),
        arguments);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Calls a static method of a parser that is private to its package. */
  private static void call(String type, String name, Object... arguments) throws Throwable {
    Method method =
        Stream.of(Class.forName("io.signalbox." + type).getDeclaredMethods())
            .filter(it -> it.getName().equals(name) && it.getParameterCount() == arguments.length)
            .findFirst()
            .orElseThrow();
    method.setAccessible(true);
    try {
      method.invoke(null, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
