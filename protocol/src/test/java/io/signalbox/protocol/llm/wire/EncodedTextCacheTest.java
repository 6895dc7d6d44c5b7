package io.signalbox.protocol.llm.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EncodedTextCacheTest {
  private static final String CHARACTERS = "a \"\\/\n\0\u007fé\u2028中\ud83d\ude00";

  @Test
  void aBodyHasTheSameBytesAndRangesWithAndWithoutTheCache() {
    var cache = new EncodedTextCache(64 << 20);
    Random random = new Random(1);
    ObjectNode body = Json.object();
    for (int length : new int[] {0, 2_047, 2_048, 8_000, 70_000, 3_000}) {
      StringBuilder text = new StringBuilder();
      random.ints(length, 0, CHARACTERS.length()).forEach(i -> text.append(CHARACTERS.charAt(i)));
      body.put("system", text.toString());
      body.withArrayProperty("messages").add(text.toString()).addObject().put("a", text.toString());

      RawJson plain = RawJson.of(body);
      RawJson cached = RawJson.of(body, cache);

      assertThat(cached.bytes()).isEqualTo(plain.bytes());
      assertThat(cached.span("system")).isEqualTo(plain.span("system"));
      assertThat(cached.elements("messages")).isEqualTo(plain.elements("messages"));
    }
  }

  @Test
  void aTextIsEncodedOnceAndAnEqualOneOfAnotherHolderGetsItsOwnEntry() {
    var cache = new EncodedTextCache(1 << 20);
    ObjectNode mine = bodyWithLongText();
    ObjectNode theirs = bodyWithLongText();

    RawJson.of(mine, cache);
    RawJson.of(mine, cache);
    assertThat(cache.size()).isEqualTo(1);
    RawJson.of(theirs, cache);
    assertThat(cache.size()).isEqualTo(2);
    cache.invalidate();
    assertThat(cache.size()).isZero();
    assertThat(mine).as("in use until here").isEqualTo(theirs);
  }

  @Test
  void aFileIsNotKept() {
    var cache = new EncodedTextCache(64 << 20);
    RawJson.of(Json.object().put("data", "a".repeat(EncodedTextCache.MAX_LENGTH + 1)), cache);
    assertThat(cache.size()).isZero();
  }

  @Test
  void theCacheStaysWithinItsSize() {
    var cache = new EncodedTextCache(100 * EncodedTextCache.MIN_LENGTH);
    List<ObjectNode> held = new ArrayList<>();
    while (held.size() < 1_000) {
      held.add(bodyWithLongText());
      RawJson.of(held.getLast(), cache);
    }
    assertThat(cache.size()).isBetween(1L, 100L);
    assertThat(held).as("in use until here").isNotEmpty();
  }

  private static ObjectNode bodyWithLongText() {
    return Json.object().put("system", "a".repeat(EncodedTextCache.MIN_LENGTH));
  }
}
