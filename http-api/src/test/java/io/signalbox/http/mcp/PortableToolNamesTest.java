package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PortableToolNamesTest {
  private static String of(String name, String... taken) {
    return PortableToolNames.encode(name, Set.of(taken)::contains);
  }

  @Test
  void aNameThatModelsAcceptIsUnchanged() {
    assertThat(List.of("echo", "get-sum", "read_text_file")).allMatch(it -> of(it).equals(it));
  }

  @Test
  void aDotBecomesAnUnderscoreAndIsFoundAgain() {
    for (String name :
        List.of("shop.weather", "files.read_text_file", "workflow.default.tidy_up")) {
      assertThat(of(name)).isEqualTo(name.replace('.', '_'));
      assertThat(PortableToolNames.decode(of(name))).isEqualTo(name);
    }
  }

  @Test
  void anAmbiguousNameGetsAHashSuffix() {
    Set<String> names = new HashSet<>();
    List<String> all =
        List.of(
            "a.b_c",
            "a_b.c",
            "a.b.c",
            "a b.c",
            "a.b/c",
            "a.b:c",
            "é.b",
            "x." + "y".repeat(80),
            "x." + "y".repeat(81));
    for (String name : all) {
      String plain = of(name);
      assertThat(plain).matches("[A-Za-z0-9_-]{1,64}").isEqualTo(of(name));
      names.add(plain);
    }
    assertThat(names).hasSize(all.size());
    assertThat(of("shop.weather", "shop_weather"))
        .isNotEqualTo("shop_weather")
        .isEqualTo(PortableToolNames.withHashSuffix("shop.weather"));
  }
}
