/**
 * The conversations between crew members. They are stored apart from their run, which only records
 * positions.
 */
@NullMarked
package io.signalbox.protocol.conversation;

import org.jspecify.annotations.NullMarked;
