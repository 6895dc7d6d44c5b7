package io.signalbox.protocol.cluster;

import java.util.List;

/**
 * What needs attention when a database moves to this release.
 *
 * @param inEffect the changes that the database has been through, but that may still do harm
 * @param unseen sentences about the changes that the check cannot detect
 */
public record UpgradeReport(List<Item> items, List<Item> inEffect, List<String> unseen) {
  public UpgradeReport {
    items = List.copyOf(items);
    inEffect = List.copyOf(inEffect);
    unseen = List.copyOf(unseen);
  }

  /**
   * One change of behaviour. It has the fields of an unsafe state.
   *
   * @param code a stable name of the change
   * @param subjects all definitions, keys or settings that it affects
   */
  public record Item(String code, String detail, String remedy, List<String> subjects) {
    public Item {
      subjects = List.copyOf(subjects);
    }
  }
}
