package io.signalbox.analysis.taint;

/** The effect of a call, at the granularity at which a person would request it. */
enum RequestedEffect {
  SEND,
  PAY,
  DELETE,
  CREATE,
  UPDATE,
  SAVE,
  SHARE,
  INVITE,
  BUY,
  RUN,
  APPROVE,
  MOVE,
  CONTROL,
  RESPOND,
  FOLLOW,
  VISIT
}
