/**
 * Manages the encryption keys of erasable content. They are wrapped by master keys that are stored
 * outside the database. The readers that decrypt journal rows are here too.
 */
@NullMarked
package io.signalbox.runtime.encryption;

import org.jspecify.annotations.NullMarked;
