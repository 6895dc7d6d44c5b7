/** Stores each event once, matches it to subscriptions and delivers it until it is accepted. */
@NullMarked
package io.signalbox.runtime.event;

import org.jspecify.annotations.NullMarked;
