/**
 * The claim check pattern: large values are stored once, and only references to them are passed
 * around.
 */
@NullMarked
package io.signalbox.protocol.blob;

import org.jspecify.annotations.NullMarked;
