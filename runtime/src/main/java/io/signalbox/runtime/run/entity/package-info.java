/**
 * The actor of a run. It journals events and snapshots, executes effects and replies to callers.
 */
@NullMarked
package io.signalbox.runtime.run.entity;

import org.jspecify.annotations.NullMarked;
