package io.signalbox.protocol.quota;

import java.util.List;

/**
 * The amounts that one attempt of a logged call takes from each of its node's budget shares.
 *
 * @param shares the IDs of the shares, which are unique within the tenant
 */
public record ShareCharge(List<Long> shares, QuotaAmounts amounts) {
  public ShareCharge {
    shares = List.copyOf(shares);
  }

  /** Returns the charge that cancels this one. */
  public ShareCharge negated() {
    return new ShareCharge(shares, QuotaAmounts.NONE.minus(amounts));
  }
}
