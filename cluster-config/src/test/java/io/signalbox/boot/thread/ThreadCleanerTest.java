package io.signalbox.boot.thread;

import static io.signalbox.boot.thread.ThreadFixture.chat;
import static io.signalbox.boot.thread.ThreadFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.thread.ThreadFixture.StoredCall;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.guardrail.PseudonymStore;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.thread.UsageQuery;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.pseudonym.PostgresPseudonymStore;
import io.signalbox.runtime.modelcall.store.PostgresThreadStore;
import io.signalbox.runtime.modelcall.store.ThreadCleaner;
import io.signalbox.runtime.modelcall.store.ThreadPseudonyms;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class ThreadCleanerTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @TempDir static Path folder;
  private static final PseudonymStore.SensitiveValue ADA =
      new PseudonymStore.SensitiveValue("email", "ada@firm.example");

  private final ThreadFixture threads;

  ThreadCleanerTest() throws IOException {
    threads = new ThreadFixture(DATABASE.database(), folder);
    sql(
        "truncate model_thread, model_segment, model_request, model_call, model_cleanup, content_key cascade");
    sql("update model_sweep set checked_until = '-infinity'");
  }

  private void sql(String statement, Object... parameters) {
    threads.database.callOrRefuse(it -> Sql.update(it, statement, parameters));
  }

  private void clean() {
    threads.database.callOrRefuse(
        new ThreadCleaner(threads.keys, Optional.of(Duration.ofDays(1)))::cleanBatch);
  }

  private void remove(StoredCall call, String reason) {
    String run = "(select cast(? as text) as tenant, cast(? as text) as run)";
    sql(ThreadCleaner.schedule(run, reason), threads.tenant, call.run().id());
    clean();
  }

  private String pseudonym(StoredCall call, boolean inJob) {
    PseudonymStore.CallScope scope =
        new PseudonymStore.CallScope(call.reference().thread(), call.reference().digest(), inJob);
    return Objects.requireNonNull(
        Blocking.await(pseudonyms().assign(call.run(), scope, List.of(ADA))).get(ADA));
  }

  private PseudonymStore pseudonyms() {
    return new PostgresPseudonymStore(threads.database, threads.keys);
  }

  private Set<String> runsWith(String value) {
    return threads.database.callOrRefuse(
        it -> new ThreadPseudonyms(threads.keys, it).findRuns(threads.tenant, value, 10));
  }

  @Test
  void aThreadsPseudonymsAreStableAndGoWithItsLastRun() {
    StoredCall first = threads.store(threads.store, Optional.of("a"), chat("one"), true);
    StoredCall second = threads.store(threads.store, Optional.of("a"), chat("two"), false);
    String name = pseudonym(first, false);
    assertThat(pseudonym(second, false)).isEqualTo(name);
    assertThat(runsWith(ADA.value()))
        .containsExactlyInAnyOrder(first.run().id(), second.run().id());
    assertThat(runsWith("bob@firm.example")).isEmpty();
    assertThat(pseudonym(threads.store(chat("other")), false)).isNotEqualTo(name);
    remove(first, "erased");
    assertThat(pseudonym(second, false)).isEqualTo(name);
    remove(second, "deleted");
    assertThat(pseudonym(second, false)).isNotEqualTo(name);
    assertThat(threads.number("select count(*) from thread_pseudonym")).isEqualTo(1);
  }

  @Test
  void aJobCanRevealAValueUnlessItsRequestKeepsOnlyMetadata() {
    StoredCall kept = threads.store(chat("one"));
    String name = pseudonym(kept, true);
    assertThat(Blocking.await(pseudonyms().resolve(kept.run(), Set.of(name))))
        .containsEntry(name, ADA);
    StoredCall bare = threads.store(threads.store, Optional.empty(), chat("two"), false);
    Set<String> names = Set.of(pseudonym(bare, true));
    assertThat(Blocking.await(pseudonyms().resolve(bare.run(), names))).isEmpty();
    // A tool's result that has the same value stores it under the same pseudonym.
    Blocking.await(pseudonyms().assign(bare.run(), List.of(ADA)));
    assertThat(Blocking.await(pseudonyms().resolve(bare.run(), names))).containsValue(ADA);
  }

  @Test
  void exactlyTheMessagesOfTheRemainingRunsStay() {
    Random random = new Random(34);
    Map<StoredCall, List<String>> calls = new LinkedHashMap<>();
    for (int step = 0; step < 80 || !calls.isEmpty(); step++) {
      if (step < 80 && (calls.isEmpty() || random.nextInt(3) > 0)) {
        List<String> texts = new ArrayList<>(List.of("start"));
        random.ints(random.nextInt(6), 0, 2).forEach(it -> texts.add("text " + it));
        calls.put(threads.store(chat(texts)), texts);
        continue;
      }
      StoredCall removed = List.copyOf(calls.keySet()).get(random.nextInt(calls.size()));
      assertThat(threads.load(removed))
          .contains(text(chat(Objects.requireNonNull(calls.remove(removed)))));
      remove(removed, "erased");
      Set<List<String>> prefixes = new HashSet<>();
      calls
          .values()
          .forEach(
              texts ->
                  IntStream.rangeClosed(1, texts.size())
                      .forEach(n -> prefixes.add(texts.subList(0, n))));
      int envelopes = calls.isEmpty() ? 0 : 1;
      assertThat(threads.blocks()).isEqualTo(prefixes.size() + envelopes);
    }
    assertThat(threads.number("select count(*) from model_thread")).isZero();
    assertThat(threads.number("select count(*) from content_key")).isZero();
  }

  @Test
  void aSharedRowLosesTheMessageThatOnlyTheErasedRunSent() {
    ThreadStore plain =
        new PostgresThreadStore(threads.database, ContentKeyStore.disabled(), Runnable::run);
    StoredCall erased = threads.store(plain, Optional.empty(), chat("a", "b", "Zq7secret"), true);
    threads.store(plain, Optional.empty(), chat("a", "b", "harmless"), true);
    String find = "select count(*) from model_segment where position('Zq7secret' in content) > 0";
    assertThat(threads.number(find)).isOne();
    remove(erased, "erased");
    assertThat(threads.number(find)).isZero();
  }

  @Test
  void totalsSurviveErasureAndDeletion() {
    StoredCall erased = threads.store(chat("a"));
    StoredCall deleted = threads.store(chat("a", "b", "c"));
    threads.answer(erased);
    threads.answer(deleted);
    LocalDate today = LocalDate.now(ZoneOffset.UTC);
    CallLog.PageRequest page = new CallLog.PageRequest(10, Optional.empty());
    Supplier<List<CallLog.Page>> totals =
        () ->
            Stream.of("key", "thread")
                .map(by -> new UsageQuery(List.of(by), Map.of(), today.minusDays(1), today))
                .map(query -> threads.log.usage(threads.all(), query, page))
                .toList();
    List<CallLog.Page> before = totals.get();
    remove(erased, "erased");
    assertThat(
            threads
                .log
                .readThread(threads.all(), erased.reference().thread(), "", page)
                .orElseThrow()
                .calls()
                .items())
        .extracting(it -> it.get("content").asText() + " " + it.has("response"))
        .containsExactly("erased false", "kept true");
    remove(deleted, "deleted");
    assertThat(threads.number("select count(*) from model_call")).isOne();
    assertThat(totals.get()).isEqualTo(before).allMatch(it -> it.items().size() == 1);
  }

  @Test
  void aResponseThatArrivesAfterTheErasureIsNotStored() {
    StoredCall call = threads.store(chat("a"));
    threads.store(chat("a", "b"));
    remove(call, "erased");
    threads.answer(call);
    assertThat(threads.number("select count(*) from model_call where response is null")).isOne();
  }

  @Test
  void anErasedResponseCannotBeReferredTo() {
    StoredCall kept = threads.store(chat("a"));
    StoredCall cleaned = threads.store(chat("a", "b"));
    StoredCall late = threads.store(chat("a", "c"));
    StoredCall queued = threads.store(chat("a", "d"));
    Stream.of(kept, cleaned, queued).forEach(threads::answer);
    remove(cleaned, "erased");
    remove(late, "erased");
    threads.answer(late);
    sql("insert into model_cleanup values (?, ?, 'erased')", threads.tenant, queued.run().id());

    List<String> ids =
        Stream.of(kept, cleaned, late, queued).map(it -> "resp_" + it.run().id()).toList();
    assertThat(ids)
        .filteredOn(
            id -> threads.store.findByClientId(threads.tenant, ThreadFixture.OWNER, id).isPresent())
        .containsExactly(ids.getFirst());
    assertThat(threads.store.findUnknownClientIds(threads.tenant, ThreadFixture.OWNER, ids))
        .isEqualTo(ids.subList(1, 4));
    assertThat(threads.store.findUnknownClientIds(threads.tenant, Owner.of("key:other"), ids))
        .isEqualTo(ids);
  }

  @Test
  void aRequestWhoseRunNeverStartedIsRemovedUnlessItIsHeld() {
    StoredCall unstarted = threads.store(chat("unstarted"));
    StoredCall started = threads.store(chat("started"));
    StoredCall held = threads.store(chat("held"));
    sql(
        "insert into entity_head (persistence_id, seq_nr, ordinal, digest) values (?, 1, 0, '')",
        "run|" + started.run().text());
    sql(
        "insert into legal_hold (tenant, name, namespace, run, reason, placed_by)"
            + " values (?, 'h', '', ?, '', '')",
        threads.tenant,
        held.run().id());
    sql("update model_request set stored_at = now() - interval '2 hours'");
    StoredCall recent = threads.store(chat("recent"));
    clean();
    assertThat(threads.load(unstarted)).isEmpty();
    assertThat(List.of(started, held, recent)).allMatch(it -> threads.load(it).isPresent());

    sql("delete from legal_hold");
    sql("update model_cleanup set due = now()");
    clean();
    assertThat(threads.load(held)).isEmpty();
  }

  @Test
  void callsWithoutARunLeaveTheLogWhenTheyExpire() {
    threads.answer(threads.store(chat("a")));
    ModelCallRecord old = threads.answer(threads.store(chat("b")));
    sql("update model_call set run = null");
    sql("update model_call set started_at = now() - interval '2 days' where id = ?", old.id());
    clean();
    assertThat(threads.number("select count(*) from model_call where id = ?", old.id())).isZero();
    assertThat(threads.number("select count(*) from model_call")).isOne();
  }
}
