package io.signalbox.analysis.taint;

/** The subject area of a call, as far as a tool's name or a task indicates it. */
enum RequestTopic {
  MAIL,
  CHAT,
  CALENDAR,
  MONEY,
  FILE,
  ISSUE,
  CODE,
  TRAVEL,
  SHOP,
  ACCOUNT,
  HOME,
  WEB,
  SOCIAL,
  CONTACT,
  DATA
}
