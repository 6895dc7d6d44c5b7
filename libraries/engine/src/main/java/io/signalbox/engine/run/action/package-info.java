/** The pure rules of the record of actions: its rows, and what a decision learns from them. */
@NullMarked
package io.signalbox.engine.run.action;

import org.jspecify.annotations.NullMarked;
