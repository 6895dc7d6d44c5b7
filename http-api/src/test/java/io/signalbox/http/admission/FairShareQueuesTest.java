package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FairShareQueuesTest {
  private final FairShareQueues<String> shares = new FairShareQueues<>(2, 100);

  @Test
  void anIdleTenantGetsABurstAndThenWaits() {
    assertThat(shares.tryAcquire(party("acme"))).isTrue();
    assertThat(shares.tryAcquire(party("acme"))).isTrue();
    assertThat(shares.tryAcquire(party("acme"))).isFalse();
  }

  @Test
  void aTenantsRequestsAreAdmittedInOrder() {
    crowd("acme", 1);
    shares.distribute(0.5);
    shares.distribute(0.4);
    assertThat(shares.tryAcquire(party("acme"))).isFalse();
  }

  @Test
  void aTenantThatAsksForLittleDoesNotWaitForOneThatFloods() {
    crowd("flood", 90);
    crowd("quiet", 1);
    assertThat(shares.distribute(4)).contains("quiet 0");
  }

  @Test
  void tenantsThatExceedTheCapacityGetEqualShares() {
    crowd("a", 50);
    crowd("b", 80);
    List<String> begun = shares.distribute(40);
    assertThat(begun).hasSize(40);
    assertThat(begun.stream().filter(it -> it.startsWith("a"))).hasSize(20);
  }

  @Test
  void anUnusedShareGoesToOtherTenants() {
    crowd("small", 1);
    crowd("large", 90);
    // two of them fill the small one's permits up for its next requests
    assertThat(shares.distribute(33)).hasSize(31).containsOnlyOnce("small 0");
  }

  @Test
  void aQueueIsBounded() {
    crowd("acme", 100);
    assertThat(shares.enqueue(party("acme"), "one more")).isFalse();
    assertThat(shares.enqueue(party("other"), "one")).isTrue();
  }

  @Test
  void aRequestThatWaitsTooLongLeavesTheQueue() {
    crowd("acme", 3);
    assertThat(shares.removeExpired(it -> !it.equals("acme 2")))
        .containsExactly("acme 0", "acme 1");
    assertThat(shares.distribute(1_000)).containsExactly("acme 2");
  }

  @Test
  void anIdleTenantNoLongerCounts() {
    shares.recordAdmission(party("acme"));
    Collections.nCopies(3, 2).forEach(shares::decay);
    assertThat(shares.tenants()).isZero();
  }

  @Test
  void loadIsUnevenWhileOneTenantIsHeavyAndAnotherLight() {
    crowd("a", 50);
    assertThat(shares.isDemandUneven()).isFalse();
    crowd("b", 40);
    assertThat(shares.isDemandUneven()).isFalse();
    shares.recordAdmission(party("quiet"));
    assertThat(shares.isDemandUneven()).isTrue();
  }

  @Test
  void teamsDivideTheShareOfTheirTenant() {
    crowd("acme/flood", 90);
    crowd("acme/search", 20);
    crowd("other", 90);
    List<String> begun = shares.distribute(40);
    assertThat(begun).filteredOn(it -> it.startsWith("other")).hasSize(20);
    assertThat(begun).filteredOn(it -> it.startsWith("acme/search")).hasSize(10);
  }

  @Test
  void unevenTeamsDoNotThrottleTheirTenant() {
    crowd("acme/flood", 90);
    crowd("acme/search", 1);
    assertThat(shares.tenants()).isOne();
    assertThat(shares.isDemandUneven()).isFalse();
  }

  private static AdmissionParty party(String name) {
    return new AdmissionParty(name.replaceAll("/.*", ""), name.replaceAll("^[^/]*/?", ""));
  }

  private void crowd(String tenant, int many) {
    shares.tryAcquire(party(tenant));
    shares.tryAcquire(party(tenant));
    IntStream.range(0, many)
        .forEach(i -> assertThat(shares.enqueue(party(tenant), tenant + " " + i)).isTrue());
  }
}
