/**
 * Encryption at rest for erasable content. Content is encrypted with a per-entity key and stored
 * next to the readable metadata.
 */
@NullMarked
package io.signalbox.protocol.encryption;

import org.jspecify.annotations.NullMarked;
