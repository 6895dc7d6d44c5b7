/**
 * What the members of a crew say to each other: kept apart from their run, which knows positions.
 */
@NullMarked
package io.signalbox.protocol.conversation;

import org.jspecify.annotations.NullMarked;
