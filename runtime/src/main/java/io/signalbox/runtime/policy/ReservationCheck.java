package io.signalbox.runtime.policy;

/** Refuses a tool that uses a credential which is reserved for other tools. */
final class ReservationCheck implements PolicyCheck {
  @Override
  public PolicyCheckResult evaluate(PolicyRequest request) {
    return request
        .definition()
        .flatMap(it -> request.rules().credentials().findExcluding(it.name(), it.config()))
        .<PolicyCheckResult>map(it -> new PolicyCheckResult.Refuse(it.rule(), it.describe()))
        .orElse(PolicyCheckResult.NONE);
  }
}
